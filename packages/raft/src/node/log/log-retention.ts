import type { LogIndex, LogStore } from "@aspenjs/ports";
import type { RaftView } from "../../core/view.ts";

export type SizedLog = Pick<LogStore, "state" | "byteLength">;

/**
 * How much of the log is kept for followers that are slightly behind: the newest `entries`, or fewer if they exceed
 * `bytes`.
 */
export interface Retention {
  readonly entries: number;
  readonly bytes: number;
}

/**
 * Returns the index up to which the log may be purged, if the state is durable up to `through` and some entries are
 * retained.
 */
export function purgeableThrough(log: SizedLog, through: LogIndex, { entries, bytes }: Retention): LogIndex {
  const { purged } = log.state;
  // This is a binary search for the lowest index after which the retained entries fit `bytes`. At `high` none is
  // retained.
  let low = Math.max(purged.index, through - entries);
  let high = Math.max(low, through);
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (bytesBehind(log, middle, through) <= bytes) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The match indexes of the followers that have answered within an election timeout and are being sent entries. */
export function confirmedByFollowers({ leading }: RaftView, electionTicksMax: number): readonly LogIndex[] {
  const answering = leading?.peers.filter(({ flow, contactAgeTicks }) => {
    return (flow === "replicate" || flow === "probe") && contactAgeTicks <= electionTicksMax;
  });
  return answering?.map(({ matchIndex }) => matchIndex) ?? [];
}

/** The total size of the entries after `index`, up to and including `through`. */
export function bytesBehind(log: SizedLog, index: LogIndex, through: LogIndex): number {
  return log.byteLength?.(index + 1, through + 1) ?? 0;
}
