/**
 * Adds the jobs of a queue's schedules when the clocks of the cluster say so. Any number of processes may do it at
 * once.
 *
 * Invariants
 * QC1  Jobs are added in the transaction that moves their schedule past their occurrences, and only if the schedule is
 *      unchanged. So each occurrence gets one job, whichever process is first.
 */
import type { KeyValueEntry, TransactionCommand, TransactionOperation } from "@aspenjs/api";
import { scanAll } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { onAbort, outsideContext, sleep } from "@aspenjs/runtime/internal";
import { retryInOutage } from "../../retry.ts";
import { retryUntilStored } from "../full-store.ts";
import { AnySignal } from "../../signals.ts";
import { countFitting, transaction } from "../../transactions/write-batcher.ts";
import { wholeEntry } from "../../whole-entry.ts";
import { follow } from "../follow.ts";
import { prefixRange } from "../queue-keys.ts";
import type { QueueParts } from "../queue-parts.ts";
import { storedValue, type Stored } from "../stored-job.ts";
import { AHEAD_MS_MAX, lastOccurrence, occurrencesOf } from "./occurrences.ts";
import { noScheduleError, scheduleOf, type ScheduleHeader } from "./stored-schedule.ts";

/**
 * The longest sleep between two looks at the time. Timers do not notice when the wall clock is set or the machine
 * sleeps.
 */
const TIMER_MS_MAX = 600_000;
const SKIP_AFTER_MS = 60_000;
const JOBS_MAX = 100;
/**
 * How many schedules are advanced concurrently. Many are due at the same moment, such as midnight, and concurrent
 * writes share one disk sync.
 */
const WRITES_AT_A_TIME = 64;

type Parts = Pick<QueueParts<unknown>, "context" | "keys" | "storeJob">;
type Known = Stored<ScheduleHeader> & { readonly modRevision: number };
/** What keeps a scheduler running: a worker, or the id of a schedule that this context has defined. */
type User = object | string;

class Schedulers {
  readonly byQueue = new Map<string, Scheduler>();
}

/** Runs one scheduler for the queue in this context, until all users have released it or the context closes. */
export function useScheduler(parts: Parts, user: User, report: (error: unknown) => void): void {
  const all = parts.context.state.get(Schedulers).byQueue;
  const before = all.get(parts.keys.prefix);
  const scheduler =
    before?.isRunning === true ? before : outsideContext(() => new Scheduler(parts, report, before?.users));
  all.set(parts.keys.prefix, scheduler);
  scheduler.users.add(user);
}

export async function releaseScheduler({ context, keys }: Parts, user: User): Promise<void> {
  const all = context.state.get(Schedulers).byQueue;
  const scheduler = all.get(keys.prefix);
  scheduler?.users.delete(user);
  if (scheduler?.users.size !== 0) return;
  all.delete(keys.prefix);
  await scheduler.stop();
}

class Scheduler {
  readonly users: Set<User>;
  readonly #parts: Parts;
  readonly #report: (error: unknown) => void;
  readonly #stopping: AnySignal;
  readonly #stopped: Promise<unknown>;
  /** The schedules by key. One that was due is removed from here until the watch reports its new state. */
  readonly #known = new Map<string, Known>();
  readonly #ahead = new Set<string>();
  #sleep: AnySignal | undefined;

  constructor(parts: Parts, report: (error: unknown) => void, users = new Set<User>()) {
    this.users = users;
    this.#parts = parts;
    this.#report = report;
    this.#stopping = new AnySignal(parts.context.closing);
    const onError = (error: unknown): void => {
      if (this.isRunning) report(error);
      this.#stopping.abort();
    };
    this.#stopped = Promise.all([this.#follow().catch(onError), this.#run().catch(onError)]);
  }

  get isRunning(): boolean {
    return !this.#stopping.signal.aborted;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#stopped;
  }

  #follow(): Promise<void> {
    const { context, keys } = this.#parts;
    const { signal } = this.#stopping;
    const range = prefixRange(keys.schedules);
    return follow(context, signal, {
      read: async () => {
        // The watch starts before the full scan, so it may report older states again. That is harmless, because jobs
        // are added only if the stored schedule is unchanged (QC1).
        const { revision } = await context.store.scan({ range, limit: 1, keysOnly: true }, { signal });
        this.#known.clear();
        for await (const entry of scanAll(context.store, { range }, { signal })) await this.#note(entry);
        this.#sleep?.abort();
        return { key: keys.schedules, revision };
      },
      onChanges: async (changes) => {
        for (const change of changes) {
          if (change.kind === "put") await this.#note(change.entry);
          else this.#known.delete(change.key);
        }
        this.#sleep?.abort();
      },
    });
  }

  async #note(listed: KeyValueEntry): Promise<void> {
    const { key } = listed;
    const entry = await wholeEntry(this.#parts.context.store, listed, { signal: this.#stopping.signal });
    this.#known.delete(key);
    if (entry === undefined) return;
    const { value, modRevision } = entry;
    const schedule = scheduleOf(value);
    if (schedule === undefined) {
      this.#report(noScheduleError(key));
    } else this.#known.set(key, { ...schedule, modRevision });
  }

  async #run(): Promise<void> {
    const { context } = this.#parts;
    const { clock, store } = context;
    const { signal } = this.#stopping;
    while (this.isRunning) {
      const sleeping = new AnySignal(this.#stopping.signal);
      this.#sleep = sleeping;
      let nextMs = Infinity;
      const isAsking = this.#known.size > 0 && store.clusterTime !== undefined;
      const clusterMs = isAsking
        ? await retryInOutage(context, signal, async () => store.clusterTime?.({ signal }))
        : undefined;
      const startMs = clusterMs ?? clock.wallMs();
      const localStartMs = clock.nowMs();
      const nowMs = (): number => Math.floor(startMs + (clock.nowMs() - localStartMs));
      const writes: Promise<void>[] = [];
      for (const [key, schedule] of this.#known) {
        const dueMs = schedule.header.next ?? Infinity;
        if (schedule.header.last > (clusterMs ?? Infinity) + AHEAD_MS_MAX) this.#reportAhead(key);
        if (dueMs > startMs) nextMs = Math.min(nextMs, dueMs);
        else if (writes.push(this.#addJobs(key, schedule, nowMs())) === WRITES_AT_A_TIME) {
          await Promise.all(writes.splice(0));
        }
      }
      await Promise.all(writes);
      if (nextMs === Infinity) await new Promise<void>((resolve) => void onAbort(sleeping.signal, resolve));
      else await sleep(clock, Math.min(TIMER_MS_MAX, Math.max(0, nextMs - nowMs())), sleeping.signal);
      sleeping.detach();
    }
  }

  #reportAhead(key: string): void {
    if (this.#ahead.has(key)) return;
    this.#ahead.add(key);
    const message = `a wrong clock has moved the schedule "${key}" into the future; define it again to move it back`;
    this.#report(new AspenError("conflict", message, { details: { key } }));
  }

  async #addJobs(key: string, schedule: Known, nowMs: number): Promise<void> {
    this.#known.delete(key);
    const isUnchanged = { key, target: "modRevision", operator: "=", number: schedule.modRevision } as const;
    try {
      await this.#write(transaction(this.#stepsOf(key, schedule, nowMs), [isUnchanged]));
    } catch (error) {
      // One schedule that this process cannot run, perhaps for its time zone, must not stop the others.
      if (!AspenError.isCode(error, "invalid_request")) throw error;
      this.#report(error);
    }
  }

  /** Repeats the write during an outage, and while the cluster is full. */
  async #write(command: TransactionCommand): Promise<void> {
    const { context } = this.#parts;
    const { signal } = this.#stopping;
    await retryUntilStored(context, signal, this.#report, () => context.store.write(command, { signal }));
  }

  #stepsOf(key: string, { header, payload }: Known, nowMs: number): TransactionOperation[] {
    const nextAfter = occurrencesOf(header);
    let atMs = header.next ?? undefined;
    if (atMs !== undefined && header.missed === "last") atMs = lastOccurrence(nextAfter, atMs, nowMs);
    if (atMs !== undefined && header.missed === "skip" && atMs < nowMs - SKIP_AFTER_MS) {
      atMs = nextAfter(nowMs - SKIP_AFTER_MS);
    }
    const jobs: { readonly atMs: number; readonly steps: readonly TransactionOperation[] }[] = [];
    for (; atMs !== undefined && atMs <= nowMs && jobs.length < JOBS_MAX; atMs = nextAfter(atMs)) {
      jobs.push({ atMs, steps: this.#parts.storeJob({ ...header.job, scheduledAt: atMs }, payload).steps });
    }
    const added = jobs.splice(
      0,
      countFitting(jobs, ({ steps }) => steps, 2),
    );
    const moved = { ...header, next: jobs[0]?.atMs ?? atMs ?? null, last: added.at(-1)?.atMs ?? header.last };
    return [
      { kind: "set", key, value: storedValue({ header: moved, payload }) },
      ...added.flatMap(({ steps }) => steps),
    ];
  }
}
