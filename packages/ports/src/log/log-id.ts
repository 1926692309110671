/** A Raft term. It has at most one leader. Starts at 0, before any election. */
export type Term = number;

/** A position in the replicated log. The first entry has index 1; 0 is the position before it. */
export type LogIndex = number;

/** Identifies a log entry in the whole cluster: entries with the same term and index are the same. */
export interface LogId {
  readonly term: Term;
  readonly index: LogIndex;
}

/** The position before the first entry of every log. */
export const LOG_ID_ZERO: LogId = { term: 0, index: 0 };

/** Raft's order of up-to-dateness: the later term first, then the longer log (dissertation, section 3.6.1). */
export function compareLogIds(left: LogId, right: LogId): number {
  return left.term - right.term || left.index - right.index;
}

/** Whether two ids have the same term and index, and therefore name the same entry. */
export function isSameLogId(left: LogId, right: LogId): boolean {
  return left.term === right.term && left.index === right.index;
}
