import { isMember, LOG_ID_ZERO, MEMBERSHIP_EMPTY, type AppliedState, type LogEntry } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { decodeEntry, type Confirmation, type Entry } from "../wire/entry.ts";
import type { Outcome, Session, Snapshot } from "../wire/snapshot.ts";
import { IdTable } from "./id-table.ts";
import { UserState, type AnyMachine } from "./user-state.ts";

export const EMPTY_SNAPSHOT: Snapshot = {
  lastApplied: LOG_ID_ZERO,
  membership: { logId: LOG_ID_ZERO, membership: MEMBERSHIP_EMPTY },
  saved: undefined,
  isChecked: true,
  sessions: [],
  ids: [],
};

/**
 * A node's session after one of its batches was applied. Unlike the stored session, it has every result, even those
 * that are too large to keep.
 */
export type AppliedBatch = Session;

/**
 * Everything that is derived from the log: the user's state, and the data that keeps a command from being applied
 * twice. Each run of a node is a session that sends numbered batches, one at a time. So a retried batch is recognized
 * by comparing its number with the last one of its session.
 */
export class MachineState {
  readonly #machine: AnyMachine;
  readonly #sessions: Map<number, Session>;
  readonly #ids: IdTable;
  #user: UserState | undefined;
  applied: AppliedState;

  /** @throws whatever `load` throws */
  constructor(machine: AnyMachine, { lastApplied, membership, saved, isChecked, sessions, ids }: Snapshot) {
    this.#machine = machine;
    this.#sessions = new Map(sessions);
    this.#ids = new IdTable(ids);
    this.#user = saved === undefined ? undefined : new UserState(machine, saved, isChecked);
    this.applied = { lastApplied, membership };
  }

  get isInitialized(): boolean {
    return this.#user !== undefined;
  }

  get user(): UserState {
    assert(this.#user !== undefined, "the first session has set the state");
    return this.#user;
  }

  get sessions(): readonly Session[] {
    return [...this.#sessions.values()];
  }

  sessionOf(nodeId: number): Session | undefined {
    return this.#sessions.get(nodeId);
  }

  /** @throws if the state cannot be saved without loss */
  toSnapshot(): Snapshot {
    return {
      ...this.applied,
      saved: this.#user?.save(),
      isChecked: this.#user?.isChecked ?? true,
      sessions: [...this.#sessions],
      ids: this.#ids.entries(),
    };
  }

  apply({ term, index, payload }: LogEntry): AppliedBatch | Confirmation | undefined {
    const lastApplied = { term, index };
    let { membership } = this.applied;
    let result: AppliedBatch | Confirmation | undefined;
    if (payload.kind === "membership") {
      membership = { logId: lastApplied, membership: payload.membership };
      for (const nodeId of this.#sessions.keys()) {
        if (!isMember(payload.membership, nodeId)) this.#sessions.delete(nodeId);
      }
    } else if (payload.kind === "command") {
      const entry = decodeEntry(payload.command);
      if (entry.kind === "open") this.#open(entry);
      else result = entry.kind === "confirm" ? entry : this.#applyBatch(entry);
    }
    this.applied = { lastApplied, membership };
    return result;
  }

  /**
   * Starts a node's new session, but only if the entry names that node's current session as `previous`. So a repeated
   * or late entry cannot reset the current session.
   */
  #open({ nodeId, session, previous, initial }: Extract<Entry, { kind: "open" }>): void {
    if (!isMember(this.applied.membership.membership, nodeId) || this.sessionOf(nodeId)?.session !== previous) return;
    // The first state comes from the log, because `initial` may differ between nodes and between runs.
    if (initial !== undefined) this.#user ??= new UserState(this.#machine, initial, true);
    this.#sessions.set(nodeId, { session, sequence: 0, outcomes: [] });
  }

  #applyBatch({ nodeId, session, sequence, submissions }: Extract<Entry, { kind: "batch" }>): AppliedBatch | undefined {
    const last = this.sessionOf(nodeId);
    if (last?.session !== session || sequence <= last.sequence) return undefined;
    const { user } = this;
    const outcomes = submissions.map(({ command, id }) => {
      return id === undefined ? user.apply(command) : this.#ids.once(id, command, () => user.apply(command));
    });
    let characters = 0;
    const kept = outcomes.map(({ kind, text }): Outcome => {
      characters += text.length;
      return kind === "applied" && characters > limits.sessionCharactersMax
        ? { kind: "forgotten", text: "" }
        : { kind, text };
    });
    this.#sessions.set(nodeId, { session, sequence, outcomes: kept });
    return { session, sequence, outcomes };
  }
}
