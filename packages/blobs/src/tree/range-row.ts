import type { RowReader } from "@aspenjs/codec";
import { GROUP_BYTES } from "../blake3/blake3.ts";
import { limits } from "../limits.ts";
import { GroupRanges } from "./group-ranges.ts";

const GROUPS_MAX = limits.blobBytesMax / GROUP_BYTES;

/** Encodes ranges of groups as numbers: for each range, the gap since the previous one and then its length. */
export function rangesToCells(ranges: GroupRanges): readonly number[] {
  const cells: number[] = [];
  let position = 0;
  for (const { start, end } of ranges) {
    cells.push(start - position, end - start);
    position = end;
  }
  return cells;
}

/**
 * Reads ranges from all remaining cells of the row, as pairs of a gap and a length.
 * @throws DecodeError
 */
export function readRanges(row: RowReader): GroupRanges {
  const ranges = new GroupRanges();
  let position = 0;
  while (row.remaining > 0) {
    // A gap of 0 after the first range is rejected, because ranges that touch would be a second encoding of one.
    const start = position + row.integer("gap", ranges.rangeCount === 0 ? 0 : 1, GROUPS_MAX - position);
    position = start + row.integer("length", 1, GROUPS_MAX - start);
    ranges.add({ start, end: position });
  }
  return ranges;
}
