/**
 * Decides when the stored record of the members' clocks is void, because it no longer says how much time has passed.
 *
 * Invariant
 * KTI4  A record is void if a leader that did not count downtime has written commands after it. Such a leader deletes
 *       the record first. Those of release 0.4.0 and earlier do not, so the log is searched for their commands.
 */
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import type { LogStore, Term } from "@aspenjs/ports";
import type { ClockRecord } from "@aspenjs/protocol/internal";

/**
 * The term of the last command in the log. If that command was `compacted`, this is only an upper bound: the term may
 * have had no command at all.
 */
export interface LastCommand {
  readonly kind: "inLog" | "compacted";
  readonly term: Term;
}

/**
 * Finds the term of the last command in the log. Call it at the election, because the leader may compact its log right
 * after it.
 */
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

/**
 * Whether the record of the clocks must be ignored, because a leader that did not count downtime may have written
 * since.
 * @throws AspenError if the state cannot be read
 */
export function isVoid(record: ClockRecord, last: LastCommand, machine: Pick<KeyValueStateMachine, "get">): boolean {
  if (last.term <= record.term) return false;
  if (last.kind === "inLog") return true;
  // A later term was compacted, so its commands are unknown. The record still holds if two things are true. It has a
  // trusted offset, so it comes from a release whose leaders delete it when they do not count downtime. And the write
  // level shows that no member runs release 0.3.0 or earlier, which never counts downtime.
  return record.trustedOffsetMs === undefined || writeLevelIn(machine) < WRITE_LEVELS.documentRows;
}
