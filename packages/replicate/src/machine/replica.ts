import { mustDecode } from "@aspenjs/codec/internal";
import type { AppliedState, ApplyOutcome, LogEntry, StorageFault } from "@aspenjs/ports";
import { reasonOf, SnapshotMachine, type ReadSnapshot } from "@aspenjs/raft/internal";
import { AspenError } from "@aspenjs/runtime";
import { decodeSnapshot, encodeSnapshot, type Snapshot } from "../wire/snapshot.ts";
import { OutcomeCheck } from "./outcome-check.ts";
import { EMPTY_SNAPSHOT, MachineState, type AppliedBatch } from "./machine-state.ts";
import type { AnyMachine } from "./user-state.ts";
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

/** The `StateMachine` of Raft: the user's state with its sessions, whose outcomes are compared between the nodes. */
export class Replica extends SnapshotMachine<undefined> {
  readonly #deps: ReplicaDeps;
  #hasDiffered = false;
  state: MachineState;
  check: OutcomeCheck;
  /** Whether the last attempt to save the state has failed. */
  isUnsaveable = false;

  /** @throws AspenError `corrupt` for a damaged snapshot, `invalid_request` if `load` refuses it */
  constructor(deps: ReplicaDeps, stored: Uint8Array | undefined) {
    const snapshot = stored === undefined ? EMPTY_SNAPSHOT : readSnapshot(stored);
    super(deps.writeSnapshot, stored && { applied: snapshot, bytes: stored });
    this.#deps = deps;
    this.state = loadState(deps.machine, snapshot);
    this.check = new OutcomeCheck(snapshot.lastApplied.index);
  }

  get appliedState(): AppliedState {
    return this.state.applied;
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
    this.noteApplied(entry);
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

  protected encodeState(): Uint8Array {
    return encodeSnapshot(this.state.toSnapshot());
  }

  protected noteUnsaveable(cause: unknown): StorageFault {
    const message = `the state cannot be saved, so the log is kept and grows: ${reasonOf(cause)}`;
    if (!this.isUnsaveable) this.#deps.onError(new AspenError("invalid_request", message, { cause }));
    this.isUnsaveable = true;
    return { code: "io_failed", message, cause };
  }

  protected override async mayStore(): Promise<StorageFault | undefined> {
    this.isUnsaveable = false;
    if (await this.#deps.confirm()) return undefined;
    return { code: "io_failed", message: "the last commands are not confirmed" };
  }

  protected readSnapshot(bytes: Uint8Array): ReadSnapshot {
    let state: MachineState;
    try {
      state = loadState(this.#deps.machine, readSnapshot(bytes));
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (error.code === "conflict") this.#deps.onFailed(error);
      else this.#deps.onError(error);
      return { kind: "rejected", reason: reasonOf(error) };
    }
    return { kind: "read", applied: state.applied, replaceState: () => this.#replaceState(state) };
  }

  #replaceState(state: MachineState): void {
    this.state = state;
    this.check = new OutcomeCheck(state.applied.lastApplied.index);
    for (const session of state.sessions) this.#deps.onBatch(session);
    this.#deps.onChange();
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
