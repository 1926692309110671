/**
 * A reference state machine for the checkers. A node shows its state only between log entries, but the checkers need it
 * after each write of a batch. So this one applies every command as an entry of its own, and never runs the code that
 * applies a batch.
 *
 * The ids of leases depend on the index of the entry, so all commands of a batch must get the same index. But a state
 * machine accepts each index only once. Before each further command it is therefore restored from its saved state, with
 * the index set back.
 */
import type { CommandResult, KeyValueEntry, Revision } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX, WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import type { LogEntry } from "@aspenjs/ports";
import type { LogCommand } from "@aspenjs/protocol";
import { commandsOfEntry } from "@aspenjs/protocol/internal";
import { assert } from "@aspenjs/runtime/internal";
import { decodeEntries, ReplicaState, stateMachineLimits, type StateLimits } from "@aspenjs/state-machine";
import { MemoryStateDisk } from "@aspenjs/state-machine/memory";

/** One command of a log entry, and what it did. */
export interface AppliedCommand {
  readonly command: LogCommand;
  readonly outcome: CommandResult;
  readonly revisionBefore: Revision;
  readonly revision: Revision;
}

export class ShadowState {
  readonly #limits: StateLimits;
  readonly #table = new MemoryStateDisk().contents.table;
  #state: ReplicaState;

  constructor(sessionIdleMsMax: number) {
    // Only one revision of change history is kept, because no result depends on it and restoring is then quick.
    this.#limits = { ...stateMachineLimits, sessionIdleMsMax, historyRevisionsMax: 1 };
    this.#state = new ReplicaState(undefined, [], this.#limits);
  }

  /** All stored entries but those of the system, in key order. Some may have expired. */
  get entries(): readonly KeyValueEntry[] {
    return this.#table.heldEntries().filter(({ key }) => !key.startsWith(SYSTEM_KEY_PREFIX));
  }

  /** Whether the entry is absent for all calls now, although it may still be stored. */
  hasExpired({ expiry }: KeyValueEntry): boolean {
    if (expiry === undefined || expiry.deadlineMs > this.#state.logTimeMs) return false;
    return writeLevelIn(this.#table) >= WRITE_LEVELS.deadlines;
  }

  /** Applies the entry, and yields after each of its commands so that the caller can inspect `entries`. */
  *apply(entry: LogEntry): Generator<AppliedCommand> {
    if (entry.payload.kind !== "command") return void this.#state.apply(decode(entry), this.#table);
    const { lastApplied } = this.#state;
    for (const bytes of commandsOfEntry(entry.payload.command)) {
      if (this.#state.lastApplied.index === entry.index) {
        const saved = { ...this.#state.saved(), lastApplied };
        this.#state = new ReplicaState(saved, this.#table.leaseKeyCounts(), this.#limits);
      }
      const single = decode({ ...entry, payload: { kind: "command", command: bytes } });
      const revisionBefore = this.#state.revision;
      const outcome = this.#state.apply(single, this.#table);
      assert(single.payload.kind === "command" && outcome !== undefined, "a batch holds single commands");
      yield { command: single.payload.command, outcome, revisionBefore, revision: this.#state.revision };
    }
  }
}

function decode(entry: LogEntry) {
  const outcome = decodeEntries([entry]);
  const decoded = outcome.kind === "decoded" ? outcome.entries[0] : undefined;
  assert(decoded !== undefined, `entry ${entry.index} was applied, so it can be decoded`);
  return decoded;
}
