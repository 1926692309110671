/**
 * Compacts the records of the log into a sorted segment, as an LSM tree does. Any tab may do so without the lock,
 * because the content of a segment depends only on which records it covers (DI3 of SPEC.md).
 */
import { numberBytes } from "../../rows/table.ts";
import { encodeBlock, encodedLength, type RowChange } from "./block.ts";
import type { LogLimits } from "./log-limits.ts";
import type { LogStorage, NewSegment, Span } from "./log-storage.ts";
import { mergePieces } from "./merge-rows.ts";
import { isInside } from "./segment-chain.ts";
import type { Segment } from "./segment.ts";

/** Each segment is more than this many times as large as the next newer one, so there are few of them. */
const GROWTH = 3;

/** The committed contents of the store, as far as this tab has read them. */
export interface Committed {
  /** The sequence number of the last record. */
  readonly last: number;
  /** The changes in the records that no segment covers yet, sorted by key. */
  readonly changes: RowChange[];
  readonly chain: readonly Segment[];
  /** The record ranges of all stored segments, including the redundant segments that are not in `chain`. */
  readonly spans: readonly Span[];
}

/**
 * Builds a segment from the log's records and the newest segments of about their size.
 * @returns a function that stores the new segment
 */
export async function prepareCheckpoint(
  storage: LogStorage,
  { last, changes, chain, spans }: Committed,
  limits: LogLimits,
): Promise<() => Promise<void>> {
  const merged: Segment[] = [];
  let byteLength = changes.reduce((sum, row) => sum + encodedLength(row), 0);
  for (const segment of chain) {
    if (segment.byteLength > GROWTH * byteLength) break;
    merged.push(segment);
    byteLength += segment.byteLength;
  }
  const span = { first: merged.at(-1)?.first ?? (chain[0]?.last ?? 0) + 1, last };
  const target = storage.newSegment();
  const writer = new SegmentWriter(target, span, limits.blockBytesTarget);
  for await (const rows of mergePieces([[changes].values(), ...merged.map((segment) => segment.blocks())])) {
    // A deletion is kept to hide the row in older segments. A segment that starts at record 1 has none to hide.
    for (const row of rows) if (row.value !== undefined || span.first > 1) writer.add(row);
  }
  const index = writer.finish();
  const replaced = spans.filter((inner) => [span, ...chain].some((outer) => isInside(inner, outer)));
  return () => target.commit(span, index, replaced);
}

class SegmentWriter {
  readonly #target: NewSegment;
  readonly #place: readonly number[];
  readonly #blockBytesTarget: number;
  readonly #index: RowChange[] = [];
  #rows: RowChange[] = [];
  #rowBytes = 0;
  #byteLength = 0;

  constructor(target: NewSegment, { first, last }: Span, blockBytesTarget: number) {
    this.#target = target;
    this.#place = [first, last];
    this.#blockBytesTarget = blockBytesTarget;
  }

  add(row: RowChange): void {
    this.#rows.push(row);
    this.#rowBytes += encodedLength(row);
    if (this.#rowBytes >= this.#blockBytesTarget) this.#endBlock();
  }

  /** Writes the last block, and returns the encoded index of the segment. */
  finish(): Uint8Array {
    this.#endBlock();
    return encodeBlock(this.#index, this.#place);
  }

  #endBlock(): void {
    const last = this.#rows.at(-1);
    if (last === undefined) return;
    const block = encodeBlock(this.#rows, [...this.#place, this.#index.length]);
    this.#target.append(block);
    this.#byteLength += block.byteLength;
    this.#index.push({ key: last.key.slice(), value: numberBytes(this.#byteLength) });
    this.#rows = [];
    this.#rowBytes = 0;
  }
}
