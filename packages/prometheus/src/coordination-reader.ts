/**
 * Reads the state of queues and locks for Prometheus scrapes. Counting jobs loads the node, so a slow reading is reused
 * for several scrapes, and no scrape waits long for a new one.
 */
import { listWaitQueues } from "@aspenjs/coordination/internal";
import type { KeyValueStore } from "@aspenjs/kv";
import { describeQueue, listQueueNames, type QueueListing, workSince } from "@aspenjs/queue/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { waitAtMost } from "@aspenjs/runtime/internal";
import type { CoordinationReading, LockReading, QueueReading } from "./coordination-families.ts";

/** How long a scrape waits for a new reading of queues and locks before it uses the previous one. */
export const SCRAPE_WAIT_MS = 2_000;
/** The most queues, and the most locks, for which metrics are exported. */
const NAMES_MAX = 200;
const QUEUES_AT_ONCE = 8;
/** The pause after a slow reading is this many times as long as the reading took, but at most `PAUSE_MS_MAX`. */
const PAUSE_FACTOR = 10;
const PAUSE_MS_MAX = 60_000;
/** A reading that takes less than this is not reused, so that a small cluster shows each change at once. */
const SLOW_READING_MS = 250;
const EMPTY_QUEUE = { waiting: 0, delayed: 0, active: 0, dead: 0, oldestWaitMs: undefined, workerCount: 0 };
const UNREAD = { queues: undefined, locks: undefined, omitted: { queues: 0, locks: 0 } };

export interface ReaderOptions {
  readonly clock: Pick<Clock, "nowMs" | "wallMs" | "setTimer">;
  /** Returns the store for one reading, after which the reader calls `close`. */
  readonly connect: () => Promise<{ readonly store: KeyValueStore; close?(): Promise<void> }>;
  /** The key prefix of queues and locks. */
  readonly prefix: string;
  /** Called with a message when metrics cannot be read or are left out. A repeated message is passed only once. */
  readonly note: (text: string) => void;
}

interface Counted {
  readonly reading: QueueReading;
  readonly workers: QueueListing["workers"];
}

export class CoordinationReader {
  readonly #clock: ReaderOptions["clock"];
  readonly #options: ReaderOptions;
  readonly #prefix: string;
  readonly #closing = new AbortController();
  /**
   * The last reading of each queue. It is kept so that the counters of completed and failed jobs keep growing when
   * workers come and go, and while the queue is empty and has no keys.
   */
  #queues = new Map<string, Counted>();
  #last: Omit<CoordinationReading, "ageMs"> = UNREAD;
  #readAtMs: number;
  #dueAtMs = Number.NEGATIVE_INFINITY;
  #running: Promise<void> | undefined;
  readonly #notes = new Map<string, string>();

  constructor(options: ReaderOptions) {
    this.#clock = options.clock;
    this.#options = options;
    this.#prefix = options.prefix;
    this.#readAtMs = options.clock.nowMs();
  }

  /** Returns a new reading if one is due and finishes within `waitMs`, and otherwise the previous reading. */
  async read(waitMs: number): Promise<CoordinationReading> {
    if (this.#clock.nowMs() >= this.#dueAtMs) {
      this.#running ??= this.#refresh().finally(() => (this.#running = undefined));
      await waitAtMost(this.#clock, waitMs, this.#running);
    }
    return { ...this.#last, ageMs: Math.round(this.#clock.nowMs() - this.#readAtMs) };
  }

  /**
   * Returns a reading without queues and locks, for a scrape during which the cluster has no leader to read them from.
   */
  unread(): CoordinationReading {
    return { ...UNREAD, ageMs: Math.round(this.#clock.nowMs() - this.#readAtMs) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  async #refresh(): Promise<void> {
    const client = await this.#attempt("queues and locks", this.#options.connect);
    const startMs = this.#clock.nowMs();
    try {
      const store = client?.store;
      const locks = store && (await this.#attempt("locks", () => this.#readLocks(store)));
      const queues = store && (await this.#attempt("queues", () => this.#readQueues(store)));
      const omitted = { queues: queues?.omitted ?? 0, locks: locks?.omitted ?? 0 };
      this.#last = { queues: queues?.readings, locks: locks?.readings, omitted };
      this.#readAtMs = this.#clock.nowMs();
      const tookMs = this.#readAtMs - startMs;
      // A reading that has timed out in an outage is not reused, or the metrics would return a minute after the cluster.
      if (tookMs >= SLOW_READING_MS && locks !== undefined && queues !== undefined) {
        this.#dueAtMs = this.#readAtMs + Math.min(PAUSE_MS_MAX, tookMs * PAUSE_FACTOR);
      }
    } finally {
      await client?.close?.();
    }
  }

  /**
   * Runs one read, and turns an error of the cluster into a note and `undefined`, so that the scrape keeps its other
   * metrics.
   */
  async #attempt<Value>(part: string, read: () => Promise<Value>): Promise<Value | undefined> {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (!this.#closing.signal.aborted) this.#note(part, `no metrics of ${part} in ${this.#prefix}: ${error.message}`);
      return undefined;
    }
  }

  #note(part: string, text: string): void {
    if (this.#notes.get(part) !== text) this.#options.note(text);
    this.#notes.set(part, text);
  }

  async #readLocks(store: KeyValueStore): Promise<{ readings: LockReading[]; omitted: number }> {
    const lines = await listWaitQueues(store, { prefix: this.#prefix, signal: this.#closing.signal });
    const longest = lines.toSorted((left, right) => right.waiters.length - left.waiters.length).slice(0, NAMES_MAX);
    if (lines.length > NAMES_MAX) this.#note("locks", `only the ${NAMES_MAX} locks with the most waiters have metrics`);
    const readings = longest.map(({ kind, name, holders, waiters: [first], waiters }) => ({
      kind,
      name,
      holderCount: holders.length,
      waiterCount: waiters.length,
      oldestWaitMs:
        first === undefined || first.joinedAtMs === 0
          ? 0
          : Math.max(0, Math.floor(this.#clock.wallMs()) - first.joinedAtMs),
    }));
    return { readings, omitted: lines.length - longest.length };
  }

  async #readQueues(store: KeyValueStore): Promise<{ readings: QueueReading[]; omitted: number }> {
    const options = { prefix: this.#prefix, signal: this.#closing.signal };
    const names = await listQueueNames(store, options);
    const chosen = names.slice(0, NAMES_MAX);
    if (names.length > NAMES_MAX) this.#note("queues", `only the first ${NAMES_MAX} queues by name have metrics`);
    const queues = new Map<string, Counted>();
    for (let start = 0; start < chosen.length; start += QUEUES_AT_ONCE) {
      const group = chosen.slice(start, start + QUEUES_AT_ONCE).map((name) => describeQueue(store, name, options));
      for (const queue of await Promise.all(group)) {
        queues.set(queue.name, counted(queue, this.#queues.get(queue.name)));
      }
    }
    for (const [name, { reading }] of this.#queues) {
      if (queues.size >= NAMES_MAX || queues.has(name)) continue;
      queues.set(name, { reading: { ...reading, ...EMPTY_QUEUE }, workers: [] });
    }
    this.#queues = queues;
    return { readings: [...queues.values()].map(({ reading }) => reading), omitted: names.length - chosen.length };
  }
}

function counted({ workers, ...queue }: QueueListing, before: Counted | undefined): Counted {
  const work = workSince(before?.workers ?? [], workers);
  const completed = (before?.reading.completed ?? 0) + work.completed;
  const failed = (before?.reading.failed ?? 0) + work.failed;
  return { reading: { ...queue, workerCount: workers.length, completed, failed }, workers };
}
