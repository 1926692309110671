/**
 * Adds the jobs of a queue's schedules when they are due by the cluster's clocks. Any number of processes may do so at
 * once.
 *
 * A scheduler watches the schedules, and a watch keeps the process alive. But a script that only defines schedules with
 * a lazy client must be able to exit. So until such a client has a worker, its scheduler polls instead, with timers
 * that do not keep the process alive.
 *
 * Invariants
 * QC1  Jobs are added in the transaction that moves their schedule past their occurrences, and only if the schedule is
 *      unchanged. So each occurrence gets one job, whichever process is first.
 */
import type { KeyValueEntry, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { onAbort, outsideContext, sleep } from "@aspenjs/runtime/internal";
import { scanAll } from "@aspenjs/store-kit";
import { BACKGROUND_CLOCK } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  countFitting,
  retryInOutage,
  type Timing,
  transaction,
  wholeEntry,
} from "@aspenjs/store-kit/internal/primitives";
import { retryUntilStored } from "../full-store.ts";
import { follow } from "../follow.ts";
import { prefixRange } from "../queue-keys.ts";
import type { QueueParts } from "../queue-parts.ts";
import { advance } from "./advance.ts";
import { timersAcrossSuspend } from "../suspend-timers.ts";
import { AHEAD_MS_MAX, type occurrencesOf, sharedOccurrences } from "./occurrences.ts";
import { noScheduleError, scheduleOf } from "./stored-schedule.ts";
import { Timetable } from "./timetable.ts";

/**
 * The longest time between two readings of the clock. A timer alone would not notice when the cluster's clocks are set.
 */
const TIMER_MS_MAX = 600_000;
/** How often a scheduler without a watch polls for schedules that other processes have defined. */
const POLL_MS = 60_000;
const IN_MEMORY_MS = 10;
/**
 * How many schedules are read and advanced together. Many are due at the same moment, such as midnight, and
 * only this many of their jobs are in memory at a time.
 */
const BATCH_SCHEDULES = 200;

interface Parts extends Pick<QueueParts<unknown>, "context" | "keys" | "storeJob"> {
  readonly current: Parts;
}
/** What keeps a scheduler running: a worker, or the key of a schedule that this context has defined. */
type User = object | string;
type Report = (error: unknown) => void;

class Schedulers {
  readonly byQueue = new Map<string, Scheduler>();
}

/** Runs one scheduler for the queue in this context, until all users have released it or the context closes. */
export function useScheduler(parts: Parts, user: User, report: Report): void {
  const before = parts.context.state.get(Schedulers).byQueue.get(parts.keys.prefix);
  const users = (before?.users ?? new Map<User, Report>()).set(user, report);
  if (before?.isRunning !== true || (before.isPolling && typeof user !== "string")) {
    void before?.stop();
    startScheduler(parts, report, users);
  } else if (typeof user === "string") before.noteChanged(user);
}

export async function releaseScheduler(parts: Parts, user: User): Promise<void> {
  const all = parts.context.state.get(Schedulers).byQueue;
  const scheduler = all.get(parts.keys.prefix);
  if (scheduler === undefined) return;
  const { users, isRunning, isPolling } = scheduler;
  users.delete(user);
  const [report] = users.values();
  if (report === undefined) all.delete(parts.keys.prefix);
  else if (isRunning && !isPolling && shouldPoll(parts, users)) startScheduler(parts, report, users);
  else return;
  await scheduler.stop();
}

function startScheduler(parts: Parts, report: Report, users: Map<User, Report>): void {
  const scheduler = outsideContext(() => new Scheduler(parts, report, users));
  parts.context.state.get(Schedulers).byQueue.set(parts.keys.prefix, scheduler);
}

function shouldPoll({ context }: Parts, users: ReadonlyMap<User, Report>): boolean {
  return context.clock.background !== undefined && [...users.keys()].every((user) => typeof user === "string");
}

class Scheduler {
  readonly users: Map<User, Report>;
  readonly isPolling: boolean;
  readonly #timing: Timing & Pick<Parts["context"], "clock">;
  readonly #parts: Parts;
  readonly #report: Report;
  readonly #stopping: AnySignal;
  readonly #stopped: Promise<unknown>;
  /** When each schedule is due next. A due one is removed until a watch or a poll reports its next time. */
  readonly #known = new Timetable();
  readonly #ahead = new Set<string>();
  /** The keys that a scheduler without a watch has to read again. */
  readonly #changed = new Set<string>();
  #pollAtMs = -Infinity;
  #sleep: AnySignal | undefined;

  constructor(parts: Parts, report: Report, users: Map<User, Report>) {
    const { context } = parts;
    this.users = users;
    this.isPolling = shouldPoll(parts, users);
    // The client's background timers cannot be used, because they stop while an idle client is disconnected.
    const clock = { ...context.clock, ...BACKGROUND_CLOCK };
    this.#timing = this.isPolling ? { clock, retryClock: clock, random: context.random } : context;
    this.#parts = parts;
    this.#report = report;
    this.#stopping = new AnySignal(context.closing);
    const onError = (error: unknown): void => {
      if (this.isRunning) report(error);
      this.#stopping.abort();
    };
    const following = this.isPolling ? Promise.resolve() : this.#follow().catch(onError);
    this.#stopped = Promise.all([following, this.#run().catch(onError)]);
    onAbort(this.#stopping.signal, () => {
      if (!context.isReplaced) return;
      // The schedules that this process has defined go on in the new cluster. Workers move there by themselves.
      for (const [user, reportOfUser] of users) {
        if (typeof user === "string") useScheduler(parts.current, user, reportOfUser);
      }
    });
  }

  get isRunning(): boolean {
    return !this.#stopping.signal.aborted;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#stopped;
  }

  noteChanged(key: string): void {
    if (!this.isPolling) return;
    this.#changed.add(key);
    this.#sleep?.abort();
  }

  async #poll(): Promise<void> {
    const { clock } = this.#parts.context;
    const changed = [...this.#changed];
    const isAll = clock.nowMs() >= this.#pollAtMs || changed.length > Math.max(BATCH_SCHEDULES, this.#known.size);
    const { signal } = this.#stopping;
    this.#changed.clear();
    await retryInOutage(this.#timing, signal, async () => {
      if (isAll) return this.#readAll();
      for (const keys of batchesOf(changed)) for (const entry of await this.#read(keys)) await this.#note(entry);
    });
    if (isAll) this.#pollAtMs = clock.nowMs() + POLL_MS;
  }

  async #readAll(): Promise<void> {
    const { context, keys } = this.#parts;
    const range = prefixRange(keys.schedules);
    const { signal } = this.#stopping;
    this.#known.clear();
    for await (const entry of scanAll(context.store, { range }, { signal })) await this.#note(entry);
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
        await this.#readAll();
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
    const header = scheduleOf(entry.value)?.header;
    if (header === undefined) this.#report(noScheduleError(key));
    else this.#known.set(key, { next: header.next, last: header.last });
  }

  async #run(): Promise<void> {
    const { store } = this.#parts.context;
    const { clock } = this.#timing;
    const { signal } = this.#stopping;
    // The wall clock of a test moves only with its timers, so there is no need to poll it in between.
    const sleepMsMax = clock.still === undefined ? TIMER_MS_MAX : Infinity;
    const timers = timersAcrossSuspend(clock);
    while (this.isRunning) {
      const sleeping = new AnySignal(this.#stopping.signal);
      this.#sleep = sleeping;
      if (this.isPolling) await this.#poll();
      const isAsking = this.#known.size > 0 && store.clusterTime !== undefined;
      const clusterMs = isAsking
        ? await retryInOutage(this.#timing, signal, async () => store.clusterTime?.({ signal }))
        : undefined;
      const startMs = clusterMs ?? clock.wallMs();
      const localStartMs = clock.nowMs();
      const nowMs = (): number => Math.floor(startMs + (clock.nowMs() - localStartMs));
      for (const key of this.#known.newlyAhead((clusterMs ?? Infinity) + AHEAD_MS_MAX)) this.#reportAhead(key);
      const timesOf = sharedOccurrences();
      for (const keys of batchesOf(this.#known.takeDue(startMs))) await this.#addJobs(keys, timesOf, nowMs());
      let { nextMs } = this.#known;
      if (this.isPolling) nextMs = Math.min(nextMs, nowMs() + this.#pollAtMs - clock.nowMs());
      // Even a schedule that is always due leaves a moment without a call, in which the process can end.
      if (this.#changed.size > 0) nextMs = Math.min(nextMs, nowMs() + IN_MEMORY_MS);
      if (nextMs === Infinity) await new Promise<void>((resolve) => void onAbort(sleeping.signal, resolve));
      else await sleep(timers, Math.min(sleepMsMax, Math.max(0, nextMs - nowMs())), sleeping.signal);
      sleeping.detach();
    }
  }

  #reportAhead(key: string): void {
    if (this.#ahead.has(key)) return;
    this.#ahead.add(key);
    const message = `a wrong clock has moved the schedule "${key}" into the future; define it again to move it back`;
    this.#report(new AspenError("conflict", message, { details: { key } }));
  }

  async #read(keys: readonly string[]): Promise<KeyValueEntry[]> {
    const { signal } = this.#stopping;
    const results = await Promise.all(keys.map((key) => this.#parts.context.store.get({ key }, { signal })));
    return results.flatMap(({ entry }) => entry ?? []);
  }

  async #addJobs(keys: readonly string[], timesOf: typeof occurrencesOf, nowMs: number): Promise<void> {
    // Reading the schedules only now keeps their jobs out of memory, and saves the write if another process was first.
    const entries = await retryInOutage(this.#timing, this.#stopping.signal, () => this.#read(keys));
    const advances: TransactionCommand[] = [];
    for (const entry of entries) {
      const schedule = scheduleOf(entry.value);
      try {
        if (schedule !== undefined && (schedule.header.next ?? Infinity) <= nowMs) {
          advances.push(advance(this.#parts, entry, schedule, timesOf(schedule.header), nowMs));
        }
        if (this.isPolling) this.#changed.add(entry.key);
      } catch (error) {
        // One schedule that this process cannot run, perhaps for its time zone, must not stop the others.
        if (!AspenError.isCode(error, "invalid_request")) throw error;
        this.#report(error);
      }
    }
    while (advances.length > 0) {
      const count = countFitting(advances, (command) => [command]);
      await this.#send(advances.splice(0, count));
    }
  }

  async #send(sent: readonly TransactionCommand[]): Promise<void> {
    try {
      await this.#write(transaction(sent));
    } catch (error) {
      if (!AspenError.isCode(error, "invalid_request")) throw error;
      // The schedules are sent again one by one, so that a schedule which the store rejects does not stop the other
      // schedules.
      if (sent.length === 1) this.#report(error);
      else for (const each of sent) await this.#send([each]);
    }
  }

  /** Repeats the write during an outage, and while the cluster is full. */
  #write(command: TransactionCommand): Promise<TransactionResult> {
    const { context } = this.#parts;
    const { signal } = this.#stopping;
    return retryUntilStored(this.#timing, signal, this.#report, () => context.store.write(command, { signal }));
  }
}

function* batchesOf(keys: Iterable<string>): Generator<string[]> {
  const batch: string[] = [];
  for (const key of keys) if (batch.push(key) === BATCH_SCHEDULES) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}
