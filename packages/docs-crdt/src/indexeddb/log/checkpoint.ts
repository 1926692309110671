/** Turns the log into a segment. Keeps the invariant DI3 of SPEC.md. */
import { numberBytes } from "../../rows/table.ts";
import { encodeBlock, encodedLength, type RowChange } from "./block.ts";
import type { LogLimits } from "./log-limits.ts";
import type { LogStorage, NewSegment, Span } from "./log-storage.ts";
import { mergePieces } from "./merge-rows.ts";
import { isInside } from "./segment-chain.ts";
import type { Segment } from "./segment.ts";

/** Each segment is more than this many times as large as the next newer one, so there are few of them. */
const GROWTH = 3;

/** What a tab knows to be stored. */
export interface Committed {
  /** The sequence number of the last record. */
  readonly last: number;
  /** The changes of the records after the chain, sorted. */
  readonly changes: RowChange[];
  readonly chain: readonly Segment[];
  /** The spans of all segments, also of those that the chain does not need. */
  readonly spans: readonly Span[];
}

/** Merges the log with the segments of about its size. @returns a function that stores the result */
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
    // A deletion hides the row in older segments, and the first one has none.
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

  /** @returns the index */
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
