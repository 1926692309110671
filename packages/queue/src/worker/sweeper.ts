import { compareKeys, type TransactionCommand } from "@aspenjs/kv";
import { stampOf } from "@aspenjs/kv/internal";
import type { CancelTimer } from "@aspenjs/runtime";
import { onAbort, sleep } from "@aspenjs/runtime/internal";
import { scanAll, type WaitOptions } from "@aspenjs/store-kit";
import { isFull, retryUntilStored } from "../full-store.ts";
import type { KeepOptions, Retention } from "../job-options.ts";
import { writeAll } from "../jobs/bulk.ts";
import { deadRemoval } from "../jobs/dead-letters.ts";
import { foundAt, lastUnder } from "../jobs/find.ts";
import { applyAge } from "../jobs/kept-ages.ts";
import { continuePass, PAGE_INTERVAL_MS, searchQueue } from "../jobs/repair-search.ts";
import { retentionOf, trimKept } from "../jobs/retention.ts";
import type { QueueSettings } from "../jobs/settings.ts";
import { countKeys, readLogTime } from "../queue-counts.ts";
import { prefixRange, stampIn } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import type { JobHeader } from "../stored-job.ts";

/**
 * The delay between the end of a job and the clean-up. It lets callers of `result` read the job, and collects many jobs
 * for one write.
 */
const DELAY_MS = 500;
const DEAD_BATCH_MAX = 200;
/** How many keys of dead jobs that need not be deleted yet are remembered. */
const DEAD_AHEAD_MAX = 10_000;
const SEARCH_INTERVAL_MS = 600_000;
const IDLE_MS_MIN = 60_000;
const TIMER_MS_MAX = 86_400_000;

/** Checking the kept jobs of one state against the limits, or searching for jobs to repair. */
type Task = keyof KeepOptions | "search";

/**
 * A worker's background clean-up of its queue: it deletes the ended jobs that exceed `keep`, and repairs lost jobs. It
 * runs when the worker starts, after jobs have ended, when kept jobs may have become too old, and for each page of a
 * pass over a large queue (`repair-search.ts`).
 */
export class Sweeper {
  readonly #queue: AnyQueue;
  readonly #report: (error: unknown) => void;
  readonly #settings: QueueSettings;
  /** The tasks of the next clean-up. */
  readonly #due = new Set<Task>(["completed", "dead"]);
  /**
   * The keys of the oldest dead jobs, the oldest last. Jobs that die later are newer, so the keys are read again only
   * when this is empty.
   */
  #dead: string[] = [];
  #revision = Infinity;
  #searchedAtMs = -Infinity;
  #isInPass = false;
  #wake: (() => void) | undefined;
  readonly #timers: Partial<Record<Task, CancelTimer>> = {};

  constructor(queue: AnyQueue, settings: QueueSettings, report: (error: unknown) => void) {
    this.#queue = queue;
    this.#report = report;
    this.#settings = settings;
  }

  noteEnded(state: keyof KeepOptions, header: JobHeader, revision: number): void {
    this.#settings.noteJob(header, state);
    if (retentionOf(this.#settings, header, state) === undefined && header.id === undefined) return;
    this.#revision = revision;
    this.#due.add(state);
    this.#wake?.();
  }

  /** Cleans up whenever that is due. After `stopping` has aborted, it finishes what is still due and resolves. */
  async run(stopping: AbortSignal, signal: AbortSignal): Promise<void> {
    const { context } = this.#queue;
    onAbort(stopping, () => this.#wake?.());
    try {
      while (!stopping.aborted || this.#due.size > 0) {
        if (this.#due.size === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
        const revision = this.#revision;
        const hasCompleted = this.#due.delete("completed");
        const hasDead = this.#due.delete("dead");
        const isSearchDue = this.#due.delete("search");
        await sleep(context.retryClock, DELAY_MS, stopping);
        await retryUntilStored(context, signal, this.#report, async () => {
          // The settings are read again, because another worker may have raised the limits, and too many jobs would be
          // deleted.
          await this.#settings.define({ signal });
          const kept = this.#settings.boundOf("completed");
          const dead = this.#settings.boundOf("dead");
          if (hasCompleted && kept !== undefined) await this.#trimKept(kept, revision, { signal });
          if (hasDead && dead !== undefined) await this.#trimDead(dead, { signal });
          const isOld = !this.#isInPass && context.clock.nowMs() >= this.#searchedAtMs + SEARCH_INTERVAL_MS;
          if (!stopping.aborted && (isSearchDue || isOld)) await this.#search({ signal: stopping });
        });
      }
    } finally {
      for (const cancel of Object.values(this.#timers)) cancel();
    }
  }

  async #search(options: WaitOptions): Promise<void> {
    const wasInPass = this.#isInPass;
    this.#searchedAtMs = this.#queue.context.clock.nowMs();
    // The timer is set first, so that a search that fails is tried again.
    this.#readAgain("search", PAGE_INTERVAL_MS);
    try {
      this.#isInPass = await (wasInPass ? continuePass : searchQueue)(this.#queue, this.#report, options);
    } catch (error) {
      // Waiting for space here would hold up the deletion of ended jobs, which makes space.
      if (isFull(error)) return this.#report(error);
      throw error;
    }
    // Another search follows a pass even if no job ends, because a job may have been lost behind the pass's position.
    if (!this.#isInPass) this.#readAgain("search", wasInPass ? SEARCH_INTERVAL_MS : Infinity);
  }

  #readAgain(task: Task, delayMs: number): void {
    this.#timers[task]?.();
    if (delayMs === Infinity) return;
    this.#timers[task] = this.#queue.context.clock.setTimer(Math.min(TIMER_MS_MAX, delayMs), () => {
      this.#due.add(task);
      this.#wake?.();
    });
  }

  /**
   * Applies the limits to the completed and the cancelled jobs. The limit on their count spares jobs that ended after
   * `revision`.
   */
  async #trimKept({ ageMs = Infinity, count }: Retention, revision: number, options: WaitOptions): Promise<void> {
    let nextMs = Infinity;
    for (const state of ["completed", "cancelled"] as const) {
      if (count !== undefined) await trimKept(this.#queue, { state, count, revision }, options);
      nextMs = Math.min(nextMs, await applyAge(this.#queue, state, ageMs, options));
    }
    this.#readAgain("completed", Math.max(nextMs, IDLE_MS_MIN));
  }

  async #trimDead({ ageMs = Infinity, count = Infinity }: Retention, options: WaitOptions): Promise<void> {
    const queue = this.#queue;
    const { store } = queue.context;
    const range = prefixRange(queue.keys.dead);
    for (;;) {
      const excess = count === Infinity ? 0 : (await countKeys(store, range, options)) - count;
      if (excess <= 0 && ageMs === Infinity) return;
      // There is no dead job now, but this checks again later, because another worker may add one and then close.
      if ((await store.scan({ range, limit: 1, keysOnly: true }, options)).count === 0) {
        return this.#readAgain("dead", Math.max(ageMs, IDLE_MS_MIN));
      }
      const logTimeMs = ageMs === Infinity ? 0 : await readLogTime(queue, options);
      const leftMsOf = (key: string): number => (stampOf(key)?.dueMs ?? 0) + ageMs - logTimeMs;
      const isOld = (key: string, position: number): boolean => position < excess || leftMsOf(key) <= 0;
      if (this.#dead.length === 0) {
        // The limits are checked again, because other workers may delete jobs during this long read.
        this.#dead = await oldestDead(queue, isOld, options);
        continue;
      }
      const oldest = this.#dead.slice(-DEAD_BATCH_MAX).reverse();
      const old = oldest.filter(isOld);
      if (old.length === 0) return this.#readAgain("dead", Math.min(...oldest.map(leftMsOf)));
      const commands: TransactionCommand[] = [];
      for (const entry of await Promise.all(old.map((key) => lastUnder(queue, key, options)))) {
        if (entry !== undefined) commands.push(deadRemoval(queue, await foundAt(queue, entry, options)));
      }
      await writeAll(queue, commands, options);
      this.#dead.length -= old.length;
    }
  }
}

/**
 * Returns the keys of the dead jobs that `isOld` selects and of the next `DEAD_AHEAD_MAX`, the oldest last. It has to
 * read all keys, because they are sorted by id, but it drops the newer ones as it goes.
 */
async function oldestDead(
  { context, keys }: AnyQueue,
  isOld: (key: string, position: number) => boolean,
  options: WaitOptions,
): Promise<string[]> {
  const oldest: string[] = [];
  const dropNewer = (): void => {
    oldest.sort((left, right) => compareKeys(stampIn(left), stampIn(right)));
    oldest.splice(oldest.findLastIndex(isOld) + 1 + DEAD_AHEAD_MAX);
  };
  let keptCount = DEAD_AHEAD_MAX;
  for await (const { key } of scanAll(context.store, { range: prefixRange(keys.dead), keysOnly: true }, options)) {
    if (oldest.push(key) < 2 * keptCount) continue;
    dropNewer();
    keptCount = oldest.length;
  }
  dropNewer();
  return oldest.reverse();
}
