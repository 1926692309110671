import {
  LOG_ID_ZERO,
  type AppliedState,
  type ApplyOutcome,
  type FlushOutcome,
  type LogEntry,
  type LogId,
  type SnapshotInstallOutcome,
  type SnapshotMeta,
  type SnapshotSink,
  type SnapshotSource,
  type StateMachine,
  type StorageFault,
  type TakeSnapshotOutcome,
} from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { concatBytes } from "@aspenjs/runtime/internal";
import { metaOf, SNAPSHOT_BYTES_MAX } from "./snapshot-bytes.ts";

/** Replaces the stored snapshot, atomically and durably. */
export type WriteSnapshot = (bytes: Uint8Array) => Promise<void>;

/** A snapshot from another node that has been read, and has not changed the state yet. */
export type ReadSnapshot =
  | { readonly kind: "read"; readonly applied: AppliedState; readonly replaceState: () => void }
  | Extract<SnapshotInstallOutcome, { readonly kind: "rejected" }>;

/**
 * The fixed cost of replaying one log entry, expressed in bytes of a snapshot. It helps decide when a snapshot is due.
 */
const ENTRY_WEIGHT_BYTES = 256;

/**
 * A `StateMachine` whose state is in memory, and which one stored snapshot makes durable. This class takes, stores, sends
 * and receives the snapshots. A subclass applies the entries, and turns its state into bytes and back.
 */
export abstract class SnapshotMachine<Result> implements StateMachine<Result> {
  readonly #writeSnapshot: WriteSnapshot;
  #latest: { readonly meta: SnapshotMeta; readonly bytes: Uint8Array } | undefined;
  #unsnapshottedBytes = 0;
  /** The end of the chain of snapshot writes, which run one after another. */
  #writing: Promise<unknown> = Promise.resolve();
  #nextSnapshot: Promise<TakeSnapshotOutcome> | undefined;
  /**
   * The end of the chain of snapshots being taken. It is separate from `#writing`, so that a snapshot that waits for
   * `mayStore` does not hold up the installation of one from the leader.
   */
  #taking: Promise<unknown> = Promise.resolve();
  fault: StorageFault | undefined;

  /** @param stored the snapshot from which the subclass has loaded its state, if there is one */
  constructor(writeSnapshot: WriteSnapshot, stored: { applied: AppliedState; bytes: Uint8Array } | undefined) {
    this.#writeSnapshot = writeSnapshot;
    this.#latest = stored && { meta: metaOf(stored.applied, stored.bytes), bytes: stored.bytes };
  }

  abstract readonly appliedState: AppliedState;

  abstract apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<Result>>;

  /** Returns the current state as a snapshot, in the form of `withSnapshotDigest`. It throws if it cannot. */
  protected abstract encodeState(): Uint8Array;

  /** Is told what `encodeState` has thrown. Unless it sets `fault`, the machine continues, and the log is kept. */
  protected abstract noteUnsaveable(cause: unknown): StorageFault;

  /** Checks a snapshot from another node. `replaceState` runs once the snapshot is stored, and may set `fault`. */
  protected abstract readSnapshot(bytes: Uint8Array): ReadSnapshot;

  /** Resolves with a fault if the snapshot that was just encoded must not be stored. */
  protected mayStore(): Promise<StorageFault | undefined> {
    return Promise.resolve(undefined);
  }

  /** Must be called for each applied entry, so that `sync` knows when a snapshot is due. */
  protected noteApplied({ payload }: LogEntry): void {
    this.#unsnapshottedBytes += ENTRY_WEIGHT_BYTES + (payload.kind === "command" ? payload.command.byteLength : 0);
  }

  get latestSnapshot(): SnapshotMeta | undefined {
    return this.#latest?.meta;
  }

  /**
   * Takes a snapshot only once the log has grown by the size of the last one, so that writing snapshots costs no more
   * than writing the log.
   */
  sync(): Promise<FlushOutcome> {
    if (this.#unsnapshottedBytes >= (this.#latest?.meta.byteLength ?? 0)) return this.flush();
    return Promise.resolve({ kind: "flushed", durable: this.#durable, isFlushPostponed: true });
  }

  /**
   * Takes a snapshot and reports what is durable. If the state cannot be saved, that point does not advance, so the log
   * is kept.
   */
  async flush(): Promise<FlushOutcome> {
    await this.takeSnapshot();
    return this.fault === undefined
      ? { kind: "flushed", durable: this.#durable }
      : { kind: "fault", fault: this.fault };
  }

  takeSnapshot(): Promise<TakeSnapshotOutcome> {
    this.#nextSnapshot ??= this.#taking.then(() => this.#take());
    this.#taking = this.#nextSnapshot;
    return this.#nextSnapshot;
  }

  async #take(): Promise<TakeSnapshotOutcome> {
    this.#nextSnapshot = undefined;
    if (this.fault !== undefined) return { kind: "fault", fault: this.fault };
    const applied = this.appliedState;
    if (this.#latest?.meta.lastIncluded.index === applied.lastApplied.index) {
      return { kind: "taken", meta: this.#latest.meta };
    }
    let bytes: Uint8Array;
    try {
      bytes = this.encodeState();
      if (bytes.byteLength > SNAPSHOT_BYTES_MAX) throw new RangeError("it is larger than 1 GiB");
    } catch (cause) {
      return { kind: "fault", fault: this.noteUnsaveable(cause) };
    }
    const meta = metaOf(applied, bytes);
    const fault =
      (await this.mayStore()) ??
      (await this.#afterEarlierWrites(async () => {
        // A snapshot from another node may have been stored meanwhile. One at the same index stays, because it may have
        // repaired the state that was encoded here.
        const isNewest = this.#latest === undefined || applied.lastApplied.index > this.#durable.index;
        return this.fault ?? (isNewest ? await this.#store(meta, bytes) : undefined);
      }));
    return fault === undefined ? { kind: "taken", meta } : { kind: "fault", fault };
  }

  openSnapshot(): Promise<SnapshotSource | undefined> {
    const latest = this.#latest;
    return Promise.resolve(
      latest && {
        meta: latest.meta,
        read: (offset, length) =>
          Promise.resolve({ kind: "bytes", bytes: latest.bytes.subarray(offset, offset + length) }),
        close: () => Promise.resolve(),
      },
    );
  }

  /**
   * Collects a snapshot from the leader in memory, where the whole state has to fit anyway. An interrupted transfer
   * starts again from the beginning.
   */
  receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotSink> {
    const chunks: Uint8Array[] = [];
    let byteLength = 0;
    return Promise.resolve({
      meta,
      get receivedBytes() {
        return byteLength;
      },
      write: (bytes) => {
        byteLength += bytes.byteLength;
        if (byteLength <= SNAPSHOT_BYTES_MAX) chunks.push(bytes);
        return Promise.resolve(STORAGE_DONE);
      },
      install: () => this.#afterEarlierWrites(() => this.#install(meta, concatBytes(chunks))),
      close: () => Promise.resolve(),
    });
  }

  /** Closes without a final snapshot. Resolves when the running writes have ended. */
  async close(): Promise<void> {
    this.fault ??= { code: "closed", message: "the state machine is closed" };
    await this.#writing;
  }

  get #durable(): LogId {
    return this.#latest?.meta.lastIncluded ?? LOG_ID_ZERO;
  }

  async #install(meta: SnapshotMeta, bytes: Uint8Array): Promise<SnapshotInstallOutcome> {
    const read = this.readSnapshot(bytes);
    if (read.kind === "rejected") return read;
    const { index } = read.applied.lastApplied;
    if (index !== meta.lastIncluded.index) {
      return { kind: "rejected", reason: "it is not the snapshot that was offered" };
    }
    if (index < this.appliedState.lastApplied.index) return { kind: "rejected", reason: "it is older than the state" };
    if ((this.fault ?? (await this.#store(metaOf(read.applied, bytes), bytes))) === undefined) read.replaceState();
    return this.fault === undefined ? { kind: "installed" } : { kind: "fault", fault: this.fault };
  }

  async #store(meta: SnapshotMeta, bytes: Uint8Array): Promise<StorageFault | undefined> {
    this.#unsnapshottedBytes = 0;
    try {
      await this.#writeSnapshot(bytes);
      this.#latest = { meta, bytes };
      return undefined;
    } catch (cause) {
      return (this.fault = faultOf("the snapshot cannot be written", cause));
    }
  }

  #afterEarlierWrites<Value>(task: () => Promise<Value>): Promise<Value> {
    const done = this.#writing.then(task);
    this.#writing = done;
    return done;
  }
}

export function faultOf(problem: string, cause: unknown): StorageFault {
  const code = Reflect.get(Object(cause) as object, "code") === "ENOSPC" ? "disk_full" : "io_failed";
  return { code, message: `${problem}: ${reasonOf(cause)}`, cause };
}

/** Returns a bounded, well-formed message for any value that user code may throw. */
export function reasonOf(thrown: unknown): string {
  const message: unknown = typeof thrown === "object" && thrown !== null ? Reflect.get(thrown, "message") : thrown;
  return typeof message === "string"
    ? message.slice(0, 1_000).toWellFormed()
    : "a value that is not an Error was thrown";
}
