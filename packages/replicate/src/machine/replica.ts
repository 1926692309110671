import { mustDecode } from "@aspenjs/codec/internal";
import {
  LOG_ID_ZERO,
  STORAGE_DONE,
  type AppliedState,
  type ApplyOutcome,
  type FlushOutcome,
  type LogEntry,
  type SnapshotInstallOutcome,
  type SnapshotMeta,
  type SnapshotSink,
  type SnapshotSource,
  type StateMachine,
  type StorageFault,
  type TakeSnapshotOutcome,
} from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { concatBytes } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { decodeSnapshot, encodeSnapshot, metaOf, type Snapshot } from "../wire/snapshot.ts";
import { OutcomeCheck } from "./outcome-check.ts";
import { EMPTY_SNAPSHOT, MachineState, type AppliedBatch } from "./machine-state.ts";
import { reasonOf, type AnyMachine } from "./user-state.ts";
import { assertVersion } from "./version.ts";

export interface ReplicaDeps {
  readonly machine: AnyMachine;
  /** Replaces the stored snapshot, atomically and durably. */
  readonly writeSnapshot: (bytes: Uint8Array) => Promise<void>;
  readonly onError: (error: AspenError) => void;
  readonly acceptChangedOutcomes?: boolean | undefined;
  /**
   * Waits until the log has confirmed the outcomes of all commands applied so far. Resolves with `false` if it cannot.
   */
  readonly confirm: () => Promise<boolean>;
  /** Called for each batch once the log has confirmed its outcome, so that its callers can be answered. */
  readonly onBatch: (batch: AppliedBatch) => void;
  readonly onFailed: (error: unknown) => void;
  readonly onChange: () => void;
}

/**
 * The fixed cost of replaying one log entry, expressed in bytes of a snapshot. It helps decide when a snapshot is due.
 */
const ENTRY_WEIGHT_BYTES = 256;

/** The `StateMachine` of Raft: a state in memory, which snapshots make durable. */
export class Replica implements StateMachine<undefined> {
  readonly #deps: ReplicaDeps;
  #latest: { readonly meta: SnapshotMeta; readonly bytes: Uint8Array } | undefined;
  #unsnapshottedBytes = 0;
  /** The end of the chain of snapshot writes, which run one after another. */
  #writing: Promise<unknown> = Promise.resolve();
  #nextSnapshot: Promise<TakeSnapshotOutcome> | undefined;
  /**
   * The end of the chain of snapshots being taken. It is separate from `#writing`, so that a snapshot that waits for
   * its confirmation does not hold up the installation of one from the leader.
   */
  #taking: Promise<unknown> = Promise.resolve();
  #hasDiffered = false;
  state: MachineState;
  check: OutcomeCheck;
  fault: StorageFault | undefined;
  /** Whether the last attempt to save the state has failed. */
  isUnsaveable = false;

  /** @throws AspenError `corrupt` for a damaged snapshot, `invalid_request` if `load` refuses it */
  constructor(deps: ReplicaDeps, stored: Uint8Array | undefined) {
    this.#deps = deps;
    const snapshot = stored === undefined ? EMPTY_SNAPSHOT : readSnapshot(stored);
    this.state = loadState(deps.machine, snapshot);
    this.check = new OutcomeCheck(snapshot.lastApplied.index);
    this.#latest = stored && { meta: metaOf(snapshot, stored), bytes: stored };
  }

  get appliedState(): AppliedState {
    return this.state.applied;
  }

  get latestSnapshot(): SnapshotMeta | undefined {
    return this.#latest?.meta;
  }

  apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<undefined>> {
    let isChanged = false;
    try {
      for (const entry of entries) isChanged = this.#applyEntry(entry) || isChanged;
    } catch (cause) {
      const message = `the state cannot be restored (${reasonOf(cause)}). ${SAME_MACHINE}`;
      this.fault = { code: "io_failed", message, cause };
      if (AspenError.isCode(cause, "conflict")) this.#deps.onFailed(cause);
      return Promise.resolve({ kind: "fault", fault: this.fault });
    }
    if (isChanged) this.#deps.onChange();
    return Promise.resolve({ kind: "applied", results: entries.map(() => undefined) });
  }

  /**
   * Applies one log entry.
   * @returns whether a command was applied, so that the user's state may have changed
   */
  #applyEntry(entry: LogEntry): boolean {
    const result = this.state.apply(entry);
    const { payload } = entry;
    this.#unsnapshottedBytes += ENTRY_WEIGHT_BYTES + (payload.kind === "command" ? payload.command.byteLength : 0);
    if (result === undefined) assertVersion(this.#deps.machine, this.state.sessions);
    else if ("through" in result) {
      for (const batch of this.check.confirm(entry.index, result, (problem) => this.#noteDiffering(problem))) {
        // Take a snapshot after `apply` has thrown. Otherwise a restart with a corrected `apply` would replay that
        // command, get another outcome than the recorded one, and stop.
        if (batch.outcomes.some((outcome) => "cause" in outcome)) void this.takeSnapshot();
        this.#deps.onBatch(batch);
      }
    } else {
      this.check.add(entry.index, result, this.state.user.checksum);
      return result.outcomes.some(({ kind }) => kind === "applied");
    }
    return false;
  }

  #noteDiffering(problem: string): void {
    if (this.#deps.acceptChangedOutcomes !== true) throw new AspenError("conflict", `${problem}. ${SAME_OUTCOMES}`);
    if (!this.#hasDiffered) this.#deps.onError(new AspenError("conflict", `${problem}. This node keeps its own`));
    this.#hasDiffered = true;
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
    const { applied } = this.state;
    if (this.#latest?.meta.lastIncluded.index === applied.lastApplied.index) {
      return { kind: "taken", meta: this.#latest.meta };
    }
    let bytes: Uint8Array;
    try {
      bytes = encodeSnapshot(this.state.toSnapshot());
      if (bytes.byteLength > limits.snapshotBytesMax) throw new RangeError("it is larger than 1 GiB");
    } catch (cause) {
      const message = `the state cannot be saved, so the log is kept and grows: ${reasonOf(cause)}`;
      if (!this.isUnsaveable) this.#deps.onError(new AspenError("invalid_request", message, { cause }));
      this.isUnsaveable = true;
      return { kind: "fault", fault: { code: "io_failed", message, cause } };
    }
    this.isUnsaveable = false;
    const meta = metaOf(applied, bytes);
    if (!(await this.#deps.confirm())) {
      return { kind: "fault", fault: { code: "io_failed", message: "the last commands are not confirmed" } };
    }
    const fault = await this.#afterEarlierWrites(async () => {
      const isNewest = applied.lastApplied.index >= this.#durable.index;
      return this.fault ?? (isNewest ? await this.#store(meta, bytes) : undefined);
    });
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
      receivedBytes: 0,
      write: (bytes) => {
        byteLength += bytes.byteLength;
        if (byteLength <= limits.snapshotBytesMax) chunks.push(bytes);
        return Promise.resolve(STORAGE_DONE);
      },
      install: () => this.#afterEarlierWrites(() => this.#install(meta, concatBytes(chunks))),
      close: () => Promise.resolve(),
    });
  }

  /**
   * Takes a final snapshot, so that the next start has no commands to replay and may use another version of `apply`.
   */
  async close(): Promise<void> {
    await this.takeSnapshot();
    await this.abandon();
  }

  /** Closes without a final snapshot. Resolves when the running writes have ended. */
  async abandon(): Promise<void> {
    this.fault ??= { code: "io_failed", message: "the node is closed" };
    await this.#writing;
  }

  get #durable(): SnapshotMeta["lastIncluded"] {
    return this.#latest?.meta.lastIncluded ?? LOG_ID_ZERO;
  }

  async #install(meta: SnapshotMeta, bytes: Uint8Array): Promise<SnapshotInstallOutcome> {
    let state: MachineState;
    try {
      state = loadState(this.#deps.machine, readSnapshot(bytes));
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (error.code === "conflict") this.#deps.onFailed(error);
      else this.#deps.onError(error);
      return { kind: "rejected", reason: reasonOf(error) };
    }
    if (state.applied.lastApplied.index !== meta.lastIncluded.index) {
      return { kind: "rejected", reason: "it is not the snapshot that was offered" };
    }
    const fault = this.fault ?? (await this.#store(metaOf(state.applied, bytes), bytes));
    if (fault !== undefined) return { kind: "fault", fault };
    this.state = state;
    this.check = new OutcomeCheck(meta.lastIncluded.index);
    for (const session of state.sessions) this.#deps.onBatch(session);
    this.#deps.onChange();
    return { kind: "installed" };
  }

  async #store(meta: SnapshotMeta, bytes: Uint8Array): Promise<StorageFault | undefined> {
    this.#unsnapshottedBytes = 0;
    try {
      await this.#deps.writeSnapshot(bytes);
      this.#latest = { meta, bytes };
      return undefined;
    } catch (cause) {
      const code = Reflect.get(Object(cause) as object, "code") === "ENOSPC" ? "disk_full" : "io_failed";
      return (this.fault = { code, message: `the snapshot cannot be written: ${reasonOf(cause)}`, cause });
    }
  }

  #afterEarlierWrites<Value>(task: () => Promise<Value>): Promise<Value> {
    const done = this.#writing.then(task);
    this.#writing = done;
    return done;
  }
}

const SAME_OUTCOMES =
  "The machine has changed, or apply is not deterministic. Nothing is lost: start this node with the machine that " +
  "applied the command first, or pass acceptChangedOutcomes: true to go on with another state";
const SAME_MACHINE = "All nodes must run the same deterministic machine, whose load reads what earlier versions saved";

function readSnapshot(bytes: Uint8Array): Snapshot {
  return mustDecode(decodeSnapshot, bytes, "corrupt", (reason) => `the snapshot is damaged: ${reason}`);
}

function loadState(machine: AnyMachine, snapshot: Snapshot): MachineState {
  assertVersion(
    machine,
    snapshot.sessions.map(([, session]) => session),
  );
  try {
    return new MachineState(machine, snapshot);
  } catch (cause) {
    throw new AspenError("invalid_request", `the saved state cannot be loaded (${reasonOf(cause)}). ${SAME_MACHINE}`, {
      cause,
    });
  }
}
