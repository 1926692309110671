import { compareKeys, type TransactionCommand } from "@aspenjs/api";
import { stampOf } from "@aspenjs/api/internal";
import { scanAll } from "@aspenjs/api/views";
import type { CancelTimer } from "@aspenjs/runtime";
import { onAbort, sleep } from "@aspenjs/runtime/internal";
import { retryUntilStored } from "../full-store.ts";
import type { WaitOptions } from "../../signals.ts";
import type { KeepOptions, Retention } from "../job-options.ts";
import { writeAll } from "../jobs/bulk.ts";
import { deadRemoval } from "../jobs/dead-letters.ts";
import { foundAt, lastUnder } from "../jobs/find.ts";
import { applyAge } from "../jobs/kept-ages.ts";
import { deadLetterLostJobs, promoteLeftSuccessors } from "../jobs/lost-jobs.ts";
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
const SEARCH_INTERVAL_MS = 600_000;
const IDLE_MS_MIN = 60_000;
const TIMER_MS_MAX = 86_400_000;

/**
 * A worker's background clean-up of its queue: it deletes the ended jobs that exceed `keep`, and repairs lost jobs. It
 * runs when the worker starts, after jobs have ended, and when kept jobs may have become too old.
 */
export class Sweeper {
  readonly #queue: AnyQueue;
  readonly #report: (error: unknown) => void;
  readonly #settings: QueueSettings;
  /** The states whose kept jobs must be checked against the limits in the next clean-up. */
  readonly #due = new Set<keyof KeepOptions>(["completed", "dead"]);
  /**
   * The keys of dead jobs, the oldest last. Jobs that die later are newer, so the keys are read again only when this is
   * empty.
   */
  #dead: string[] = [];
  #revision = Infinity;
  #searchedAtMs = -Infinity;
  #wake: (() => void) | undefined;
  readonly #timers: { -readonly [State in keyof KeepOptions]: CancelTimer } = {};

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
        await sleep(context.retryClock, DELAY_MS, stopping);
        await retryUntilStored(context, signal, this.#report, async () => {
          // The settings are read again, because another worker may have raised the limits, and too many jobs would be
          // deleted.
          await this.#settings.define({ signal });
          const kept = this.#settings.boundOf("completed");
          const dead = this.#settings.boundOf("dead");
          if (hasCompleted && kept !== undefined) await this.#trimKept(kept, revision, { signal });
          if (hasDead && dead !== undefined) await this.#trimDead(dead, { signal });
          if (stopping.aborted || context.clock.nowMs() < this.#searchedAtMs + SEARCH_INTERVAL_MS) return;
          await deadLetterLostJobs(this.#queue, this.#report, { signal: stopping });
          await promoteLeftSuccessors(this.#queue, { signal: stopping });
          this.#searchedAtMs = context.clock.nowMs();
        });
      }
    } finally {
      for (const cancel of Object.values(this.#timers)) cancel();
    }
  }

  #lookAgain(state: keyof KeepOptions, delayMs: number): void {
    this.#timers[state]?.();
    if (delayMs === Infinity) return;
    this.#timers[state] = this.#queue.context.clock.setTimer(Math.min(TIMER_MS_MAX, delayMs), () => {
      this.#due.add(state);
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
    this.#lookAgain("completed", Math.max(nextMs, IDLE_MS_MIN));
  }

  async #trimDead({ ageMs = Infinity, count = Infinity }: Retention, options: WaitOptions): Promise<void> {
    const queue = this.#queue;
    const { store } = queue.context;
    const range = prefixRange(queue.keys.dead);
    for (;;) {
      if (this.#dead.length === 0) {
        const all: string[] = [];
        for await (const { key } of scanAll(store, { range, keysOnly: true }, options)) all.push(key);
        this.#dead = all.sort((left, right) => compareKeys(stampIn(right), stampIn(left)));
      }
      const oldest = this.#dead.slice(-DEAD_BATCH_MAX).reverse();
      // There is no dead job now, but this looks again later, because another worker may add one and then close.
      if (oldest[0] === undefined) return this.#lookAgain("dead", Math.max(ageMs, IDLE_MS_MIN));
      const excess = count === Infinity ? 0 : (await countKeys(store, range, options)) - count;
      const logTimeMs = ageMs === Infinity ? 0 : await readLogTime(queue, options);
      const leftMsOf = (key: string): number => (stampOf(key)?.dueMs ?? 0) + ageMs - logTimeMs;
      const old = oldest.filter((key, position) => position < excess || leftMsOf(key) <= 0);
      if (old.length === 0) return this.#lookAgain("dead", leftMsOf(oldest[0]));
      const commands: TransactionCommand[] = [];
      for (const entry of await Promise.all(old.map((key) => lastUnder(queue, key, options)))) {
        if (entry !== undefined) commands.push(deadRemoval(queue, await foundAt(queue, entry, options)));
      }
      await writeAll(queue, commands, options);
      this.#dead.length -= old.length;
    }
  }
}
