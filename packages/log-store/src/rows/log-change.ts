import type { LogIndex } from "@aspenjs/api";
import type { LogHeader } from "./log-header.ts";
import type { StoredRow } from "./stored-row.ts";

/** Both ends included; empty when `first` is larger. */
export interface IndexRange {
  readonly first: LogIndex;
  readonly last: LogIndex;
}

/** The effect of one call on the disk, as data. It is applied as a whole or not at all. */
export interface LogChange {
  /** The header after the change. */
  readonly header: LogHeader;
  readonly rows: readonly StoredRow[];
  /** Rows that the header no longer names. They may be removed from the disk later. */
  readonly dead: IndexRange | undefined;
  /** The change leaves rows up to here as they are. */
  readonly keptThrough: LogIndex;
  readonly rowBytes: number;
  /** As in `LogWriteBatch`. @internal */
  readonly isAlone?: boolean;
  /** As in `LogWriteBatch`. @internal */
  readonly isBusy?: boolean;
}

/** Invariant LH1 of the header. */
export function isLive(header: LogHeader, index: LogIndex): boolean {
  return header.state.purged.index < index && index <= header.state.last.index;
}
