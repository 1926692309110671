/** The storage and the tabs of a browser, in which a seed decides the order of all steps, and which of them fail. */
import { AspenError, type Random } from "@aspenjs/runtime";
import { concatBytes } from "@aspenjs/runtime/internal";
import type { LogLimits } from "../../src/indexeddb/log/log-limits.ts";
import type { LogStorage, SegmentBody, Span, StoredSegment, Tabs } from "../../src/indexeddb/log/log-storage.ts";
import { LogStore } from "../../src/indexeddb/log/log-store.ts";

/** A few rows already make several segments, which are read on demand and do not fit into the cache. */
export const TINY_LIMITS: LogLimits = {
  logBytesTarget: 300,
  blockBytesTarget: 80,
  loadedSegmentBytesMax: 200,
  cacheBytesMax: 1_000,
  readBlocksMax: 3,
  batchChangesMax: 3,
  commitAttemptsMax: 10,
};

export interface SimulatedTab {
  readonly store: LogStore;
  /** None of its steps runs any more. */
  crash(): void;
}

interface Life {
  isOver: boolean;
}

export class SimulatedBrowser {
  readonly records = new Map<number, Uint8Array>();
  readonly segments = new Map<string, Span & { index: Uint8Array; bytes: Uint8Array }>();
  /** One in this many steps fails, freezes, steals the lock or loses a message. */
  faultOdds = Number.POSITIVE_INFINITY;
  isFull = false;
  /** This many of the next reads fail. */
  failingReadCount = 0;
  readBytes = 0;
  synchronousReadCount = 0;
  overtakenCount = 0;
  readonly lossListeners: ((error: AspenError) => void)[] = [];
  readonly #random: Random;
  readonly #steps: (() => void)[] = [];
  readonly #listeners = new Map<Life, () => void>();
  #holder: Life | undefined;
  #isRunning = false;

  constructor(random: Random) {
    this.#random = random;
  }

  async open(limits = TINY_LIMITS): Promise<SimulatedTab> {
    const life = { isOver: false };
    const store = await LogStore.open(this.#storage(life), this.#tabs(life), limits);
    return { store, crash: () => void (life.isOver = true) };
  }

  /** Resolves after some steps of others. */
  step(life: Life = { isOver: false }): Promise<void> {
    return new Promise((resolve) => {
      let frozenCount = this.#isFaulty() ? 30 : 0;
      const run = (): void => {
        if (frozenCount-- > 0) this.#steps.push(run);
        else if (!life.isOver) resolve();
      };
      this.#steps.push(run);
      if (!this.#isRunning) this.#runNext();
    });
  }

  async settle(): Promise<void> {
    do await this.step();
    while (this.#steps.length > 0);
  }

  #runNext(): void {
    this.#isRunning = true;
    setImmediate(() => {
      this.#isRunning = this.#steps.length > 0;
      if (!this.#isRunning) return;
      this.#steps.splice(this.#random.below(this.#steps.length), 1)[0]?.();
      this.#runNext();
    });
  }

  #isFaulty(): boolean {
    return Number.isFinite(this.faultOdds) && this.#random.below(this.faultOdds) === 0;
  }

  /** A write may also fail after it has had its effect, as when the connection is lost. */
  async #transact<Result>(life: Life, isWrite: boolean, run: () => Result): Promise<Result> {
    await this.step(life);
    if (isWrite && (this.isFull || this.#isFaulty())) throw new AspenError("disk_full", "the storage is full");
    if (!isWrite && this.failingReadCount > 0) {
      this.failingReadCount -= 1;
      throw new AspenError("unavailable", "the connection is lost");
    }
    const result = run();
    await this.step(life);
    if (this.#isFaulty() && this.#random.below(3) === 0) throw new AspenError("unavailable", "the connection is lost");
    return result;
  }

  #storage(life: Life): LogStorage {
    const read = (after: number) =>
      this.#transact(life, false, () => ({
        records: Array.from(this.records, ([sequence, bytes]) => ({ sequence, bytes: bytes.slice() }))
          .filter(({ sequence }) => sequence > after)
          .toSorted((left, right) => left.sequence - right.sequence),
        segments: Array.from(this.segments.values(), ({ first, last, index, bytes }): StoredSegment => ({
          first,
          last,
          index,
          body: this.#body(life, bytes),
        })),
      }));
    return {
      readSpans: read,
      readSegments: read,
      append: ({ sequence, bytes }) =>
        this.#transact(life, true, () => {
          const isFree = !this.records.has(sequence);
          if (isFree) this.records.set(sequence, bytes.slice());
          const isAppended = isFree && [...this.segments.values()].every(({ last }) => last < sequence);
          if (!isAppended) this.overtakenCount += 1;
          return isAppended;
        }),
      newSegment: () => {
        const blocks: Uint8Array[] = [];
        const commit = (span: Span, index: Uint8Array, replaced: readonly Span[]): void => {
          this.segments.set(`${span.first} ${span.last}`, { ...span, index, bytes: concatBytes(blocks) });
          for (const { first, last } of replaced) this.segments.delete(`${first} ${last}`);
          for (const sequence of this.records.keys()) if (sequence < span.last) this.records.delete(sequence);
          this.records.set(span.last, new Uint8Array(0));
        };
        return {
          append: (block) => void blocks.push(block),
          commit: (...parameters) => this.#transact(life, true, () => commit(...parameters)),
        };
      },
      onLoss: (listener) => void this.lossListeners.push(listener),
      close: () => {},
    };
  }

  #body(life: Life, bytes: Uint8Array): SegmentBody {
    const readNow = (start: number, end: number): Uint8Array => {
      this.readBytes += end - start;
      return bytes.slice(start, end);
    };
    return {
      byteLength: bytes.byteLength,
      read: (start, end) => this.step(life).then(() => readNow(start, end)),
      synchronousReader: () => (start, end) => {
        this.synchronousReadCount += 1;
        return readNow(start, end);
      },
    };
  }

  #tabs(life: Life): Tabs {
    const tell = (): void => {
      for (const [other, listener] of this.#listeners) {
        if (other !== life && !this.#isFaulty()) void this.step(other).then(listener);
      }
    };
    return {
      acquireLock: async () => {
        do await this.step(life);
        while (this.#holder?.isOver === false && !this.#isFaulty());
        this.#holder = life;
        return () => void (this.#holder === life && (this.#holder = undefined));
      },
      announce: (write) => write().finally(tell),
      onWrite: (listener) => void this.#listeners.set(life, listener),
      remind: () => void this.step(life).then(() => this.#listeners.get(life)?.()),
      close: () => void this.#listeners.delete(life),
    };
  }
}
