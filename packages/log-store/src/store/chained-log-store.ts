/**
 * The `LogStore` over any `RowDisk`. Each call at once changes the `LogImage`, the log's state in memory, which is what
 * callers read. The disk follows, one transaction at a time.
 *
 * Invariants:
 *   LC1  Changes reach the disk in the order of the calls. A promise resolves after its own transaction.
 *   LC2  Changes that arrive during a transaction share the next one (group commit).
 *   LC3  After the first fault no change reaches the disk. Every later write returns that fault.
 *   LC4  Rows on disk up to `durableThrough` are the entries of the image. All later entries are in memory (LI2).
 */
import type {
  LogEntry,
  LogId,
  LogIndex,
  LogReadOutcome,
  LogState,
  LogStore,
  LogVerifyOutcome,
  LogWriteBatch,
  StorageFault,
  StorageOutcome,
  StoredMembership,
} from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import type { TermRun } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { ChainHasher } from "../rows/chain-hasher.ts";
import { ChainWalk } from "../rows/chain-walk.ts";
import type { LogChange } from "../rows/log-change.ts";
import type { LogImage } from "./log-image.ts";
import { LogVerification } from "./log-verification.ts";
import { limits } from "../limits.ts";
import type { RowDisk } from "../rows/row-disk.ts";
import { SpareBuffers } from "../rows/spare-buffers.ts";
import { CLOSED, corruptFault } from "./storage-faults.ts";
import { rowHash } from "../rows/stored-row.ts";

interface QueuedChange {
  readonly change: LogChange;
  readonly resolve: (outcome: StorageOutcome) => void;
}

type HashRead =
  | { readonly kind: "hash"; readonly hash: Uint8Array }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** The `LogStore` that all backends return. It links its entries by a hash chain, so that damage is detected. */
export class ChainedLogStore implements LogStore {
  readonly #hasher: ChainHasher;
  readonly #image: LogImage;
  readonly #disk: RowDisk;
  /** The pool of buffers for the rows of queued changes. It exists only if the disk copies what it writes. */
  readonly #buffers: SpareBuffers | undefined;
  #durableThrough: LogIndex;
  /** The last index that `read` has most recently returned. Committed entries up to it may leave the memory early. */
  #readThrough: LogIndex = 0;
  /** The changes that are not durable yet, in the order of the calls, including those of the transaction under way. */
  #queue: QueuedChange[] = [];
  #newestOutcome: Promise<StorageOutcome> = Promise.resolve(STORAGE_DONE);
  readonly #verifications = new Set<LogVerification>();
  #draining: Promise<void> | undefined;
  #fault: StorageFault | undefined;
  #closing: Promise<void> | undefined;

  /** Creates the store for an opened log. Everything in `image` must already be durable on `disk`. @internal */
  constructor(hasher: ChainHasher, image: LogImage, disk: RowDisk) {
    this.#hasher = hasher;
    this.#image = image;
    this.#disk = disk;
    this.#buffers = disk.copiesRows === true ? new SpareBuffers() : undefined;
    this.#durableThrough = image.header.state.last.index;
    if (disk.hasDeadRows) this.#startDraining();
  }

  get state(): LogState {
    return this.#image.header.state;
  }

  /** Chain hash of the last entry. Two stores that hold the same history from entry 1 on have the same tip. */
  get chainTip(): Uint8Array {
    return this.#image.header.tip.slice();
  }

  /** @internal */
  protected get isClosed(): boolean {
    return this.#closing !== undefined;
  }

  /** Whether the store is open and has had no fault. @internal */
  protected get isWritable(): boolean {
    return this.#refusal() === undefined;
  }

  append(batch: LogWriteBatch): Promise<StorageOutcome> {
    const refusal = this.#refusal();
    if (refusal !== undefined) return Promise.resolve(refusal);
    this.#image.assertBatch(batch);
    if (!this.#image.isChangedBy(batch)) return this.#newestOutcome;
    const anchor = this.#hashAt(this.#image.anchorOf(batch));
    if (anchor.kind === "fault") return Promise.resolve(this.#poison(anchor.fault));
    return this.#enqueue(this.#image.append(batch, anchor.hash, this.#buffers));
  }

  purge(through: LogId): Promise<StorageOutcome> {
    const refusal = this.#refusal();
    if (refusal !== undefined) return Promise.resolve(refusal);
    // There is nothing to purge. The promise still resolves only after every earlier batch.
    if (through.index <= this.state.purged.index) return this.#newestOutcome;
    this.#image.assertPurge(through);
    const base = this.#hashAt(through.index);
    if (base.kind === "fault") return Promise.resolve(this.#poison(base.fault));
    return this.#enqueue(this.#image.purge(through, base.hash));
  }

  reset(to: LogId): Promise<StorageOutcome> {
    const refusal = this.#refusal();
    if (refusal !== undefined) return Promise.resolve(refusal);
    return this.#enqueue(this.#image.reset(to));
  }

  read(from: LogIndex, to: LogIndex, bytesMax: number): LogReadOutcome {
    if (this.#closing !== undefined) return { kind: "fault", fault: CLOSED };
    const { purged, last } = this.state;
    if (from <= purged.index) return { kind: "purged", purged };
    assert(from <= to && to <= last.index + 1, "the range is not within the log");
    const entries: LogEntry[] = [];
    let bytesLeft = bytesMax;
    const diskEnd = Math.min(to, this.#image.recent.firstIndex);
    if (from < diskEnd) {
      const outcome = this.#readFromDisk(from, diskEnd, bytesLeft, entries);
      if (outcome.kind === "fault") return outcome;
      bytesLeft = outcome.bytesLeft;
      if (bytesLeft < 0) return { kind: "entries", entries };
    }
    for (let index = from + entries.length; index < to; index += 1) {
      const recent = this.#image.recent.at(index);
      assert(recent !== undefined, "an entry that is not durable is in memory");
      bytesLeft -= recent.encodedBytes;
      if (bytesLeft < 0 && entries.length > 0) break;
      entries.push(recent.entry);
    }
    this.#readThrough = from + entries.length - 1;
    return { kind: "entries", entries };
  }

  byteLength(from: LogIndex, to: LogIndex): number {
    return this.#image.sizes.between(from, to);
  }

  membershipsAfter(index: LogIndex): readonly StoredMembership[] {
    return this.#image.memberships.after(index);
  }

  termRuns(): readonly TermRun[] {
    return this.#image.runs.list;
  }

  async verify(): Promise<LogVerifyOutcome> {
    const refusal = this.#refusal();
    if (refusal !== undefined) return refusal;
    const verification = new LogVerification(this.#hasher, this.#disk, () => this.#image.header);
    this.#verifications.add(verification);
    // Wait until the entries of earlier calls are on the disk, because they are verified too. Those of later calls are
    // not.
    const durable = await this.#newestOutcome;
    const outcome = durable.kind === "fault" ? durable : await verification.run(() => this.#closing !== undefined);
    this.#verifications.delete(verification);
    if (outcome.kind === "broken") this.#poison(corruptFault(`entry ${outcome.index}: ${outcome.reason}`));
    // Only damage stops the store. Other faults, such as a lack of memory for the verification, leave it usable.
    if (outcome.kind === "fault" && outcome.fault.code === "corrupt") this.#poison(outcome.fault);
    return outcome;
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    // Yield once, so that calls from the same turn of the event loop are served before the disk closes.
    await Promise.resolve();
    while (this.#draining !== undefined) await this.#draining;
    await this.#disk.close();
  }

  #refusal(): { readonly kind: "fault"; readonly fault: StorageFault } | undefined {
    if (this.#closing !== undefined) return { kind: "fault", fault: CLOSED };
    return this.#fault === undefined ? undefined : { kind: "fault", fault: this.#fault };
  }

  #poison(fault: StorageFault): StorageOutcome {
    this.#fault ??= fault;
    return { kind: "fault", fault: this.#fault };
  }

  /** Returns the chain hash of an entry in the log, or of the last purged entry. */
  #hashAt(index: LogIndex): HashRead {
    const { state, tip, base } = this.#image.header;
    if (index === state.last.index) return { kind: "hash", hash: tip };
    if (index === state.purged.index) return { kind: "hash", hash: base };
    if (index > this.#durableThrough) return { kind: "hash", hash: this.#queuedHash(index) };
    const read = this.#disk.readRow(index);
    if (read.kind === "fault") return read;
    if (read.kind === "missing") return { kind: "fault", fault: corruptFault(`entry ${index}: the row is missing`) };
    return { kind: "hash", hash: rowHash(read.bytes) };
  }

  #queuedHash(index: LogIndex): Uint8Array {
    for (const { change } of this.#queue.toReversed()) {
      const row = change.rows.find((candidate) => candidate.index === index);
      if (row !== undefined) return rowHash(row.bytes);
    }
    assert(false, `entry ${index} is neither durable nor queued`);
  }

  #enqueue(change: LogChange): Promise<StorageOutcome> {
    this.#durableThrough = Math.min(this.#durableThrough, change.keptThrough);
    for (const verification of this.#verifications) verification.noteChange(change);
    this.#newestOutcome = new Promise((resolve) => {
      this.#queue.push({ change, resolve });
      this.#startDraining();
    });
    return this.#newestOutcome;
  }

  #startDraining(): void {
    this.#draining ??= this.#drain();
  }

  async #drain(): Promise<void> {
    // Yield once, so that all calls of this turn of the event loop share the first transaction.
    await Promise.resolve();
    // Yield again, so that the messages which the caller has queued since leave first. A commit waits for the followers,
    // which have the longer way to their disks.
    await Promise.resolve();
    while (this.#fault === undefined && (this.#queue.length > 0 || this.#mustSweep())) {
      const group = this.#nextGroup();
      const outcome = await this.#disk.commit(group.map(({ change }) => change));
      if (outcome.kind === "fault") {
        this.#poison(outcome.fault);
        break;
      }
      this.#queue = this.#queue.slice(group.length);
      this.#markDurable(group);
      for (const { change, resolve } of group) {
        const [row] = change.rows;
        if (row !== undefined) this.#buffers?.giveBack(row.bytes.buffer as ArrayBuffer);
        resolve(STORAGE_DONE);
      }
    }
    this.#draining = undefined;
    if (this.#fault !== undefined) this.#refuseQueue(this.#fault);
  }

  #mustSweep(): boolean {
    return this.#closing === undefined && this.#disk.hasDeadRows;
  }

  #refuseQueue(fault: StorageFault): void {
    const refused = this.#queue;
    this.#queue = [];
    for (const { resolve } of refused) resolve({ kind: "fault", fault });
  }

  #nextGroup(): readonly QueuedChange[] {
    if (globalThis.aspenFaultPoint?.("log-store/one-batch-per-sync") === true) return this.#queue.slice(0, 1);
    let groupBytes = 0;
    const end = this.#queue.findIndex(({ change }, position) => {
      groupBytes += change.rowBytes;
      return position === limits.groupBatchesMax || (position > 0 && groupBytes > limits.groupBytesMax);
    });
    // The group is always a copy, because the queue grows during the transaction.
    return this.#queue.slice(0, end === -1 ? this.#queue.length : end);
  }

  #markDurable(group: readonly QueuedChange[]): void {
    const newest = group.at(-1);
    if (newest === undefined) return;
    // A queued change may truncate entries that have just become durable. The rows on the disk match the log in memory
    // only below that point (LC4).
    this.#durableThrough = this.#queue.reduce(
      (through, { change }) => Math.min(through, change.keptThrough),
      newest.change.header.state.last.index,
    );
    const { recent } = this.#image;
    recent.evict(this.#durableThrough);
    // The state machine reads each entry once, and only a follower that has fallen behind needs it after that.
    recent.evict(
      Math.min(this.#durableThrough, this.#readThrough, newest.change.header.state.committed),
      limits.readRecentBytesMax,
    );
  }

  /** Reads entries from the disk into `entries`, and verifies their hash chain from the row before them. */
  #readFromDisk(
    from: LogIndex,
    to: LogIndex,
    bytesMax: number,
    entries: LogEntry[],
  ): { readonly kind: "read"; readonly bytesLeft: number } | { readonly kind: "fault"; readonly fault: StorageFault } {
    const anchor = this.#hashAt(from - 1);
    if (anchor.kind === "fault") return this.#readFault(anchor.fault);
    const walk = new ChainWalk(this.#hasher, this.#disk, from, anchor.hash);
    let bytesLeft = bytesMax;
    while (walk.nextIndex < to) {
      const step = walk.step();
      if (step.kind === "fault") return this.#readFault(step.fault);
      if (step.kind === "broken") return this.#readFault(corruptFault(`entry ${step.index}: ${step.reason}`));
      bytesLeft -= step.encodedBytes;
      if (bytesLeft < 0 && entries.length > 0) break;
      entries.push(step.entry);
    }
    return { kind: "read", bytesLeft };
  }

  #readFault(fault: StorageFault): { readonly kind: "fault"; readonly fault: StorageFault } {
    this.#poison(fault);
    return { kind: "fault", fault };
  }
}
