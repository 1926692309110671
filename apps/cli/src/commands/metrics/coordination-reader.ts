/**
 * Reads the state of queues and locks for Prometheus scrapes. Counting jobs loads the node, so a slow reading is reused
 * for several scrapes, and no scrape waits long for a new one.
 */
import { AspenError, type KeyValueStore } from "@aspenjs/api";
import { coordinationPrefixOf, listLines } from "@aspenjs/coordination/internal";
import type { CoordinationReading, LockReading, QueueReading } from "@aspenjs/prometheus";
import { decodeClientTicket } from "@aspenjs/protocol";
import { describeQueue, listQueueNames, type QueueListing, workSince } from "@aspenjs/queue/internal";
import { within } from "../../probe/cluster-probe.ts";
import type { ConnectOptions, Host } from "../../terminal/host.ts";

/** The most queues, and the most locks, for which metrics are exported. */
const NAMES_MAX = 200;
const QUEUES_AT_ONCE = 8;
/** The pause after a reading is this many times as long as the reading took, but at most `PAUSE_MS_MAX`. */
const PAUSE_FACTOR = 10;
const PAUSE_MS_MAX = 60_000;
const EMPTY_QUEUE = { waiting: 0, delayed: 0, active: 0, dead: 0, oldestWaitMs: undefined, workerCount: 0 };
const UNREAD = { queues: undefined, locks: undefined, omitted: { queues: 0, locks: 0 } };

export interface ReaderOptions extends ConnectOptions {
  /** The key prefix of queues and locks. By default it is derived from the key prefixes of the ticket. */
  readonly prefix: string | undefined;
  /** Called with a message when metrics cannot be read or are left out. A repeated message is passed only once. */
  readonly note: (text: string) => void;
}

interface Counted {
  readonly reading: QueueReading;
  readonly workers: QueueListing["workers"];
}

export class CoordinationReader {
  readonly #host: Host;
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

  constructor(host: Host, options: ReaderOptions) {
    const outcome = decodeClientTicket(options.ticket.trim());
    this.#host = host;
    this.#options = options;
    this.#prefix =
      options.prefix ?? coordinationPrefixOf(outcome.kind === "accepted" ? outcome.ticket.keyPrefixes : []);
    this.#readAtMs = host.nowMs();
  }

  /** Returns a new reading if one is due and finishes within `waitMs`, and otherwise the previous reading. */
  async read(waitMs: number): Promise<CoordinationReading> {
    if (this.#host.nowMs() >= this.#dueAtMs) {
      this.#running ??= this.#refresh().finally(() => (this.#running = undefined));
      await within(this.#host, waitMs, this.#running);
    }
    return { ...this.#last, ageMs: Math.round(this.#host.nowMs() - this.#readAtMs) };
  }

  /**
   * Returns a reading without queues and locks, for a scrape during which the cluster has no leader to read them from.
   */
  unread(): CoordinationReading {
    return { ...UNREAD, ageMs: Math.round(this.#host.nowMs() - this.#readAtMs) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  async #refresh(): Promise<void> {
    const { ticket, endpoint, deadlineMs } = this.#options;
    const client = await this.#attempt("queues and locks", () => this.#host.connect({ ticket, endpoint, deadlineMs }));
    const startMs = this.#host.nowMs();
    try {
      // The listing functions handle large values themselves, so they take the plain store type, without its checks.
      const store = client?.store as unknown as KeyValueStore | undefined;
      const locks = store && (await this.#attempt("locks", () => this.#readLocks(store)));
      const queues = store && (await this.#attempt("queues", () => this.#readQueues(store)));
      const omitted = { queues: queues?.omitted ?? 0, locks: locks?.omitted ?? 0 };
      this.#last = { queues: queues?.readings, locks: locks?.readings, omitted };
      this.#readAtMs = this.#host.nowMs();
      this.#dueAtMs = this.#readAtMs + Math.min(PAUSE_MS_MAX, (this.#readAtMs - startMs) * PAUSE_FACTOR);
    } finally {
      await client?.close();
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
    const lines = await listLines(store, { prefix: this.#prefix, signal: this.#closing.signal });
    const longest = lines.toSorted((left, right) => right.waiters.length - left.waiters.length).slice(0, NAMES_MAX);
    if (lines.length > NAMES_MAX) this.#note("locks", `only the ${NAMES_MAX} locks with the most waiters have metrics`);
    const readings = longest.map(({ kind, name, holders, waiters: [first], waiters }) => ({
      kind,
      name,
      holderCount: holders.length,
      waiterCount: waiters.length,
      oldestWaitMs: first === undefined || first.joinedAtMs === 0 ? 0 : Math.max(0, Date.now() - first.joinedAtMs),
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
