/**
 * Chooses the byte of a file to damage. Headers and other structural bytes are chosen far more often than plain data.
 */
import type { SeededRandom } from "@aspenjs/runtime/deterministic";

export interface FlipPlace {
  readonly offset: number;
  /** What is at that offset, for reports. */
  readonly part: string;
}

const SQLITE_TITLE = "SQLite format 3\0";
const SQLITE_HEADER_BYTES = 100;
const WAL_MAGIC = 0x377f0682;
const WAL_HEADER_BYTES = 32;
const WAL_FRAME_HEADER_BYTES = 24;
const EDGE_BYTES = 64;
/** The first bytes of an SQLite cell, which hold its lengths, the row id, the record header and the first columns. */
const CELL_START_BYTES = 32;
const PAGE_KINDS = new Map([
  [2, { name: "interior index page", headerBytes: 12 }],
  [5, { name: "interior table page", headerBytes: 12 }],
  [10, { name: "index leaf", headerBytes: 8 }],
  [13, { name: "table leaf", headerBytes: 8 }],
]);

/** Chooses the offset of the byte to damage. `bytes` is the content of the file, and must not be empty. */
export function chooseFlip(bytes: Buffer, random: SeededRandom): FlipPlace {
  const draw = random.below(20);
  if (draw === 0) return { offset: random.below(bytes.length), part: "any byte" };
  if (draw === 1) return { offset: random.below(Math.min(bytes.length, SQLITE_HEADER_BYTES)), part: "file header" };
  if (draw >= 6 && bytes.toString("latin1", 0, SQLITE_TITLE.length) === SQLITE_TITLE) {
    const pageBytes = bytes.readUInt16BE(16) === 1 ? 65_536 : bytes.readUInt16BE(16);
    return inPages(bytes, startsOf(0, pageBytes, bytes.length), random);
  }
  if (draw >= 6 && bytes.length > WAL_HEADER_BYTES && (bytes.readUInt32BE(0) & ~1) === WAL_MAGIC) {
    const frames = startsOf(WAL_HEADER_BYTES, WAL_FRAME_HEADER_BYTES + bytes.readUInt32BE(8), bytes.length);
    if (draw < 12) return { offset: random.pick(frames) + random.below(WAL_FRAME_HEADER_BYTES), part: "frame header" };
    const pages = frames.map((start) => start + WAL_FRAME_HEADER_BYTES);
    return inPages(bytes, pages, random);
  }
  const usedBytes = bytes.findLastIndex((byte) => byte !== 0) + 1 || bytes.length;
  if (draw % 4 === 2) return { offset: usedBytes - 1 - random.below(Math.min(usedBytes, EDGE_BYTES)), part: "end" };
  if (draw % 4 === 3) return { offset: random.below(Math.min(usedBytes, EDGE_BYTES)), part: "start" };
  // The choice moves on to the next non-zero byte, because zeros are mostly padding.
  const from = random.below(usedBytes);
  const offset = bytes.findIndex((byte, at) => at >= from && byte !== 0);
  return { offset: Math.max(from, offset), part: "content" };
}

function startsOf(first: number, step: number, end: number): readonly number[] {
  return Array.from({ length: Math.floor((end - first) / step) }, (_item, number) => first + number * step);
}

/**
 * Chooses a byte in an SQLite page. Each kind of page is equally likely, so that the rare interior pages are hit too.
 */
function inPages(bytes: Buffer, pageStarts: readonly number[], random: SeededRandom): FlipPlace {
  const pages = pageStarts.flatMap((start) => {
    const isFirst = bytes.toString("latin1", start, start + SQLITE_TITLE.length) === SQLITE_TITLE;
    const header = start + (isFirst ? SQLITE_HEADER_BYTES : 0);
    const kind = PAGE_KINDS.get(bytes.readUInt8(header));
    return kind === undefined ? [] : [{ start, header, kind }];
  });
  if (pages.length === 0) return { offset: random.below(bytes.length), part: "any byte" };
  const kind = random.pick([...new Set(pages.map((page) => page.kind))]);
  const { start, header } = random.pick(pages.filter((page) => page.kind === kind));
  const cellCount = bytes.readUInt16BE(header + 3);
  const draw = random.below(4);
  if (draw === 0 || cellCount === 0) {
    return { offset: header + random.below(kind.headerBytes), part: `header of ${kind.name}` };
  }
  const pointer = header + kind.headerBytes + 2 * random.below(cellCount);
  if (draw === 1) return { offset: pointer + random.below(2), part: `cell pointer of ${kind.name}` };
  const offset = start + bytes.readUInt16BE(pointer) + random.below(draw === 2 ? 8 : CELL_START_BYTES);
  return { offset: Math.min(offset, bytes.length - 1), part: `cell of ${kind.name}` };
}
