/**
 * When the record of the clocks no longer says how much time has passed.
 *
 * Invariant
 * KTI4  A record is void if a leader that did not count downtime has written commands after it. Such a leader deletes the
 *       record first. Those of release 0.4.0 and earlier do not, so the log is searched for their commands.
 */
import type { KeyValueStateMachine, LogStore, Term } from "@aspenjs/api";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/api/internal";
import { CLOCK_RECORD_KEY, type ClockRecord } from "@aspenjs/protocol/internal";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";

/** No command has a later term. If the last one is `compacted`, the term may have had no command at all. */
export interface LastCommand {
  readonly kind: "inLog" | "compacted";
  readonly term: Term;
}

/** Call it at the election, because the leader may compact its log right after it. */
export function lastCommandOf(log: LogStore): LastCommand {
  const { last, purged } = log.state;
  for (let index = last.index; index > purged.index; index -= 1) {
    const read = log.read(index, index + 1, 1);
    const entry = read.kind === "entries" ? read.entries[0] : undefined;
    if (entry === undefined) return { kind: "inLog", term: last.term };
    if (entry.payload.kind === "command") return { kind: "inLog", term: entry.term };
  }
  return { kind: "compacted", term: purged.term };
}

/** @throws AspenError if the state cannot be read */
export function isVoid(
  record: ClockRecord,
  last: LastCommand,
  machine: Pick<KeyValueStateMachine, "get" | "scanSystem">,
): boolean {
  if (last.term <= record.term) return false;
  if (last.kind === "inLog") return true;
  // The trusted offset shows that a release wrote the record whose leaders would have deleted it. The write level shows that
  // no member runs release 0.3.0 or earlier, which never counts downtime. A state machine without `scanSystem` stays a level lower.
  const level = machine.scanSystem === undefined ? WRITE_LEVELS.writeOrder : WRITE_LEVELS.documentRows;
  return record.trustedOffsetMs === undefined || writeLevelIn(machine) < level;
}

/** @throws AspenError as `RaftNode.propose` */
export async function deleteRecord(state: ConsensusGateway): Promise<void> {
  if (state.machine.get(CLOCK_RECORD_KEY) !== undefined) await state.propose({ kind: "delete", key: CLOCK_RECORD_KEY });
}
