/**
 * A disk for tests and simulations. It keeps its content when a store closes, loses unsynced data in a crash, and fails or gets
 * damaged on command. It is deterministic, and has no timers.
 */
import type { LogIndex, StorageFault, StorageOutcome } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import {
  A_BOOLEAN,
  A_FUNCTION,
  anExactObject,
  anInteger,
  assert,
  invalidArgument,
  oneOf,
  optional,
} from "@aspenjs/runtime/internal";
import { checkHasher, type ChainHasher } from "../rows/chain-hasher.ts";
import { isLive, type LogChange } from "../rows/log-change.ts";
import { encodeHeader } from "../rows/log-header.ts";
import type { RowDisk, RowRead } from "../rows/row-disk.ts";
import { checkedSession } from "./checked-session.ts";

/** Whether writes to a {@link MemoryDisk} are durable at once, or when the test says so. */
export interface MemoryDiskOptions {
  /**
   * When a transaction becomes durable: at once with `immediate`, the default, or at `completeSync` with `manual`. The
   * transaction that creates the log never waits.
   */
  readonly sync?: "immediate" | "manual";
  /** Called in mode `manual` when a transaction starts to wait. */
  readonly onTransaction?: () => void;
}

/** How much of an unfinished write survives a simulated crash. */
export interface CrashOptions {
  /** How many batches of the unfinished transaction have reached the disk. Default 0. */
  readonly keptBatches?: number;
  /**
   * Whether the write of the next batch is torn: its rows reach the disk, the last one only half, but its header does
   * not.
   */
  readonly isTorn?: boolean;
}

/** One batch of a transaction, with the encoded header of the log after that batch. */
interface Step {
  readonly change: LogChange;
  readonly header: Uint8Array;
}

interface Transaction {
  readonly steps: readonly Step[];
  readonly resolve: (outcome: StorageOutcome) => void;
}

const checkMode = oneOf("immediate", "manual");
const checkOptions = anExactObject({ sync: optional(checkMode), onTransaction: optional(A_FUNCTION) });
const checkCode = oneOf("disk_full", "io_failed");
const checkCrash = anExactObject({ keptBatches: optional(anInteger()), isTorn: optional(A_BOOLEAN) });
const checkIndex = anInteger();

/** A deterministic disk that outlives its store, and crashes, fails or gets damaged when a test says so. */
export class MemoryDisk {
  #syncMode: "immediate" | "manual";
  readonly #onTransaction: () => void;
  #header: Uint8Array | undefined;
  #rows = new Map<LogIndex, Uint8Array>();
  #underWay: Transaction | undefined;
  #nextFault: StorageFault | undefined;
  #session: symbol | undefined;
  #syncCount = 0;

  constructor(options: MemoryDiskOptions = {}) {
    checkOptions(options, "options");
    this.#syncMode = options.sync ?? "immediate";
    this.#onTransaction = options.onTransaction ?? (() => {});
  }

  /** Whether a store has this disk open. */
  get isOpen(): boolean {
    return this.#session !== undefined;
  }

  /** The number of batches in the transaction that waits for its sync. */
  get unsyncedBatchCount(): number {
    return this.#underWay?.steps.length ?? 0;
  }

  /** Transactions made durable so far. */
  get syncCount(): number {
    return this.#syncCount;
  }

  /**
   * Sets whether transactions are durable at once, or wait for `completeSync`. It takes effect with the next
   * transaction.
   */
  setSync(mode: "immediate" | "manual"): void {
    checkMode(mode, "mode");
    this.#syncMode = mode;
  }

  /** Ends the transaction under way. @returns whether there was one */
  completeSync(): boolean {
    const transaction = this.#underWay;
    if (transaction === undefined) return false;
    this.#underWay = undefined;
    this.#settle(transaction);
    return true;
  }

  /** Makes the transaction under way, or else the next one, fail as a whole. */
  failNextSync(code: "disk_full" | "io_failed"): void {
    checkCode(code, "code");
    this.#nextFault = { code, message: `the memory disk was told to fail with ${code}` };
  }

  /**
   * Simulates a killed process or a power cut. Unsynced data is lost, except for the first `keptBatches` of the
   * transaction under way: a real disk may have written them without an acknowledgement. Promises of the store that had
   * the disk open never resolve.
   */
  crash(options: CrashOptions = {}): void {
    checkCrash(options, "options");
    const { keptBatches = 0, isTorn = false } = options;
    anInteger({ max: this.unsyncedBatchCount })(keptBatches, "options.keptBatches");
    const steps = this.#underWay?.steps ?? [];
    this.#apply(steps.slice(0, keptBatches));
    if (isTorn) this.#tear(steps[keptBatches]);
    this.#underWay = undefined;
    this.#nextFault = undefined;
    this.#session = undefined;
  }

  /** Simulates replacing this disk by an empty one. */
  erase(): void {
    this.crash();
    this.#header = undefined;
    this.#rows = new Map();
  }

  /** Replaces the content of this disk by the durable content of another one. @internal */
  copyFrom(source: MemoryDisk): void {
    this.crash();
    this.#header = source.#header;
    this.#rows = new Map(source.#rows);
  }

  /**
   * Flips one bit of an entry's stored row. `bit` counts from the start of the row, which begins with the entry's hash.
   */
  flipEntryBit(index: LogIndex, bit: number): void {
    const row = this.#rows.get(index);
    if (row === undefined) throw invalidArgument("index", "the index of a stored row", index);
    this.#rows.set(index, withFlippedBit(row, bit));
  }

  flipHeaderBit(bit: number): void {
    if (this.#header === undefined) throw invalidArgument("bit", "a bit of the header, which this disk lacks", bit);
    this.#header = withFlippedBit(this.#header, bit);
  }

  /** Returns the size of an entry's stored row, or `undefined` if there is none. */
  rowByteLength(index: LogIndex): number | undefined {
    checkIndex(index, "index");
    return this.#rows.get(index)?.byteLength;
  }

  /** Indexes of the stored rows, ascending. */
  get entryIndexes(): readonly LogIndex[] {
    return [...this.#rows.keys()].sort((left, right) => left - right);
  }

  get headerByteLength(): number | undefined {
    return this.#header?.byteLength;
  }

  /**
   * Gives a store that is opening its access to this disk. Returns `undefined` while another store has the disk open.
   */
  openSession(hasher: ChainHasher): RowDisk | undefined {
    checkHasher(hasher, "hasher");
    const session = this.openOwnSession(hasher);
    return session === undefined ? undefined : checkedSession(session);
  }

  /** The same for the store of this package, which changes no row. @internal */
  openOwnSession(hasher: ChainHasher): RowDisk | undefined {
    if (this.#session !== undefined) return undefined;
    const session = Symbol("session");
    this.#session = session;
    return {
      readHeader: () => toRowRead(this.#header),
      readRow: (index) => toRowRead(this.#rows.get(index)),
      isEmpty: () => this.#rows.size === 0,
      adopt: () => {},
      commit: (changes) =>
        this.#commit(
          session,
          changes.map((change) => toStep(hasher, change)),
        ),
      // No obsolete rows are ever left to sweep, because this disk removes them in the same step that makes them
      // obsolete.
      hasDeadRows: false,
      inspect: () => Promise.resolve(undefined),
      pause: () => Promise.resolve(),
      close: () => {
        if (this.#session === session) this.#session = undefined;
        return Promise.resolve();
      },
    };
  }

  #commit(session: symbol, steps: readonly Step[]): Promise<StorageOutcome> {
    return new Promise((resolve) => {
      // The process of a crashed store is gone: its calls neither reach the disk nor return.
      if (this.#session !== session) return;
      assert(this.#underWay === undefined, "one transaction at a time");
      if (this.#syncMode === "immediate" || this.#header === undefined) return this.#settle({ steps, resolve });
      this.#underWay = { steps, resolve };
      this.#onTransaction();
    });
  }

  /**
   * Simulates a torn write, whose last row is cut in half. It overwrites no existing row, because the rows of the log
   * change together with the header, or not at all.
   */
  #tear(step: Step | undefined): void {
    const fresh = step?.change.rows.filter(({ index }) => !this.#rows.has(index)) ?? [];
    for (const [position, { index, bytes }] of fresh.entries()) {
      const isLast = position === fresh.length - 1;
      this.#rows.set(index, isLast ? bytes.slice(0, bytes.byteLength >> 1) : bytes);
    }
  }

  #settle(transaction: Transaction): void {
    const fault = this.#nextFault;
    this.#nextFault = undefined;
    if (fault !== undefined) return transaction.resolve({ kind: "fault", fault });
    this.#apply(transaction.steps);
    this.#syncCount += 1;
    transaction.resolve(STORAGE_DONE);
  }

  #apply(steps: readonly Step[]): void {
    for (const { change, header } of steps) {
      for (const row of change.rows) this.#rows.set(row.index, row.bytes);
      this.#header = header;
      const { dead } = change;
      if (dead === undefined) continue;
      for (let index = dead.first; index <= dead.last; index += 1) {
        if (!isLive(change.header, index)) this.#rows.delete(index);
      }
    }
  }
}

function toStep(hasher: ChainHasher, change: LogChange): Step {
  return { change, header: encodeHeader(hasher, change.header) };
}

function toRowRead(bytes: Uint8Array | undefined): RowRead {
  return bytes === undefined ? { kind: "missing" } : { kind: "row", bytes };
}

function withFlippedBit(bytes: Uint8Array, bit: number): Uint8Array {
  anInteger({ max: 8 * bytes.byteLength - 1 })(bit, "bit");
  const position = bit >> 3;
  const flipped = bytes.slice();
  flipped[position] = (flipped[position] ?? 0) ^ (1 << (bit & 7));
  return flipped;
}
