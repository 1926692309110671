import type { LogIndex } from "@aspenjs/ports";
import type { LogHeader } from "./log-header.ts";
import type { StoredRow } from "./stored-row.ts";

/** A range of log indexes that includes both ends. It is empty when `first` is larger than `last`. */
export interface IndexRange {
  readonly first: LogIndex;
  readonly last: LogIndex;
}

/** What one append, purge or reset does to the disk, as data. It is applied as a whole or not at all. */
export interface LogChange {
  /** The header after the change. */
  readonly header: LogHeader;
  readonly rows: readonly StoredRow[];
  /** The indexes that this change removes from the log. The disk may delete their rows later. */
  readonly dead: IndexRange | undefined;
  /** The change leaves the rows up to this index as they are. It may replace or remove later ones. */
  readonly keptThrough: LogIndex;
  readonly rowBytes: number;
  /** Whether the node has no other members, as in `LogWriteBatch`. @internal */
  readonly isAlone?: boolean;
  /** Whether the node has other commands to work on during the sync, as in `LogWriteBatch`. @internal */
  readonly isBusy?: boolean;
}

/** Whether an index belongs to the log: it is after the header's purge point, and not after its last entry (LH1). */
export function isLive(header: LogHeader, index: LogIndex): boolean {
  return header.state.purged.index < index && index <= header.state.last.index;
}
