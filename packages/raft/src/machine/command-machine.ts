import { DecodeError } from "@aspenjs/codec";
import {
  LOG_ID_ZERO,
  MEMBERSHIP_EMPTY,
  type AppliedState,
  type ApplyOutcome,
  type LogEntry,
  type StorageFault,
} from "@aspenjs/ports";
import { isBytes, isPromise } from "@aspenjs/runtime/internal";
import { decodeSavedState, encodeSavedState, type SavedState } from "../wire/saved-state.ts";
import { faultOf, SnapshotMachine, type ReadSnapshot, type WriteSnapshot } from "./snapshot-machine.ts";

/**
 * A state in memory, and the three synchronous methods that Raft needs of it. If one of them throws, the node stops,
 * because its state may then differ from that of the other nodes. Nothing is lost: correct the method, and start again.
 */
export interface ReplicatedState<Result> {
  /**
   * Applies a committed command, and returns the result for the caller of `propose`. It runs on every node, and again
   * after a restart, so it must depend only on the state and the command. To refuse a command, return a result that says
   * so. It may keep or change the bytes.
   */
  apply(command: Uint8Array): Result;
  /** Returns the whole state, for a snapshot of at most 1 GiB. */
  save(): Uint8Array;
  /** Replaces the whole state with one that `save` has returned, on this node or another. */
  load(saved: Uint8Array): void;
}

const NOTHING_APPLIED: AppliedState = {
  lastApplied: LOG_ID_ZERO,
  membership: { logId: LOG_ID_ZERO, membership: MEMBERSHIP_EMPTY },
};

/**
 * Makes a `StateMachine` of a `ReplicatedState`. Once a method of the state has thrown, it is not called again, and no
 * snapshot of it is stored (RS9).
 */
export class CommandMachine<Result> extends SnapshotMachine<Result> {
  readonly #state: ReplicatedState<Result>;
  appliedState = NOTHING_APPLIED;

  /** Loads the stored snapshot. If that fails, the machine has a `fault`. */
  constructor(state: ReplicatedState<Result>, writeSnapshot: WriteSnapshot, stored: Uint8Array | undefined) {
    const snapshot = stored && decodeOrReason(stored);
    super(writeSnapshot, typeof snapshot === "object" && stored ? { ...snapshot, bytes: stored } : undefined);
    this.#state = state;
    if (typeof snapshot === "string") this.fault = { code: "corrupt", message: snapshot };
    else if (snapshot !== undefined) this.#load(snapshot);
  }

  apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<Result>> {
    const results: (Result | undefined)[] = [];
    for (const entry of entries) {
      if (this.fault !== undefined) break;
      try {
        results.push(this.#applyEntry(entry));
      } catch (cause) {
        this.fault = faultOf(`apply has failed for log entry ${entry.index}`, cause);
      }
    }
    const { fault } = this;
    return Promise.resolve(fault === undefined ? { kind: "applied", results } : { kind: "fault", fault });
  }

  #applyEntry(entry: LogEntry): Result | undefined {
    const { term, index, payload } = entry;
    this.noteApplied(entry);
    const result = payload.kind === "command" ? synchronous(this.#state.apply(payload.command)) : undefined;
    const lastApplied = { term, index };
    let { membership } = this.appliedState;
    if (payload.kind === "membership") membership = { logId: lastApplied, membership: payload.membership };
    this.appliedState = { lastApplied, membership };
    return result;
  }

  protected encodeState(): Uint8Array {
    const saved: unknown = synchronous(this.#state.save());
    if (!isBytes(saved)) throw new TypeError("it must return a Uint8Array, such as Buffer.from(JSON.stringify(state))");
    return encodeSavedState({ applied: this.appliedState, saved });
  }

  protected noteUnsaveable(cause: unknown): StorageFault {
    return (this.fault = faultOf("save has failed", cause));
  }

  protected readSnapshot(bytes: Uint8Array): ReadSnapshot {
    const snapshot = decodeOrReason(bytes);
    if (typeof snapshot === "string") return { kind: "rejected", reason: snapshot };
    return { kind: "read", applied: snapshot.applied, replaceState: () => this.#load(snapshot) };
  }

  #load({ applied, saved }: SavedState): void {
    if (this.fault !== undefined) return;
    try {
      synchronous(this.#state.load(saved));
      this.appliedState = applied;
    } catch (cause) {
      this.fault = faultOf("load has failed", cause);
    }
  }
}

function decodeOrReason(bytes: Uint8Array): SavedState | string {
  try {
    return decodeSavedState(bytes);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return `the snapshot is damaged, or has another format: ${error.message}`;
  }
}

/** A method that continued after it returned could change the state while a snapshot is taken. */
function synchronous<Value>(returned: Value): Value {
  if (!isPromise(returned)) return returned;
  // The promise's own failure is ignored, because the node stops with the error below.
  returned.catch(() => {});
  throw new TypeError("it returned a promise, but must be synchronous");
}
