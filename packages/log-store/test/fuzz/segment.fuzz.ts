import { crc32 } from "node:zlib";
import { defineTarget } from "@aspenjs/fuzz";
import { loadChainHasher } from "../../src/rows/chain-hasher.ts";
import { emptyHeader, encodeHeader } from "../../src/rows/log-header.ts";
import { sealRows, type StoredRow } from "../../src/rows/stored-row.ts";
import { writeMark } from "../../src/segments/migrations/mark-frames.ts";
import {
  alignedOffset,
  frameByteLength,
  SEGMENT_HEAD_BYTES,
  writeFrame,
  writeSegmentHead,
  type Frame,
} from "../../src/segments/segment-format.ts";
import { scanSegment } from "../../src/segments/segment-scan.ts";
import { commandEntries } from "../../src/testing/sample-entries.ts";

const SEGMENT = { salt: 7, position: 0 };
const SEGMENT_BYTES = 4_096;
const hasher = await loadChainHasher();
const header = encodeHeader(hasher, emptyHeader("node-1"));
const { rows } = sealRows(hasher, new Uint8Array(32), commandEntries(1, 1, 4));

/** A segment with one frame for each group of rows. */
function segmentOf(groups: readonly (readonly StoredRow[])[], isMarked: boolean): Uint8Array {
  const bytes = Buffer.alloc(SEGMENT_BYTES);
  writeSegmentHead(bytes, SEGMENT);
  let offset = SEGMENT_HEAD_BYTES;
  for (const group of groups) {
    const frameBytes = frameByteLength(header, group);
    writeFrame(bytes.subarray(offset, offset + frameBytes), SEGMENT, offset, header, group);
    offset = alignedOffset(offset + frameBytes);
  }
  if (isMarked) writeMark(SEGMENT, offset).copy(bytes, (Math.floor(offset / 512) + 1) * 512);
  return new Uint8Array(bytes);
}

export const target = defineTarget<readonly Frame[]>({
  name: "log-store/segment",
  decodes: "a file of the log, as a node finds it after a crash",
  covers: ["readFrame"],
  frameBytesMax: 16_384,
  amplification: { times: 64, reason: "each row of 12 bytes becomes an object; the file is the node's own" },
  seeds: () => [segmentOf([[], rows], false), segmentOf([rows.slice(0, 1), rows.slice(1)], true)],
  decode: (bytes) => {
    const frames: Frame[] = [];
    const scanned = scanSegment(Buffer.from(bytes), undefined, (frame) => void frames.push(frame));
    return scanned === undefined || scanned.end.kind === "damaged"
      ? { kind: "refused" }
      : { kind: "value", value: frames };
  },
  check: (frames) => {
    for (const frame of frames) {
      for (const { index, offset, byteLength } of frame.rows) {
        if (!Number.isSafeInteger(index) || index < 1) throw new Error(`${index} is no index`);
        if (offset + byteLength > frame.offset + frame.frameBytes) throw new Error(`row ${index} leaves its frame`);
      }
    }
  },
  /** The checksums of the segment's head and of the first frame. */
  repair: (given) => {
    const bytes = Buffer.from(given);
    const frame = bytes.subarray(SEGMENT_HEAD_BYTES);
    if (frame.byteLength < 32) return given;
    bytes.writeUInt32LE(crc32(bytes.subarray(0, 24)), 24);
    const frameBytes = Math.max(32, Math.min(frame.readUInt32LE(4), frame.byteLength));
    frame.writeUInt32LE(frameBytes, 4);
    frame.writeUInt32LE(crc32(frame.subarray(32, frameBytes)), 16);
    frame.writeUInt32LE(crc32(frame.subarray(4, 32), bytes.readUInt32LE(12)), 0);
    return new Uint8Array(bytes);
  },
  canaries: [
    {
      name: "rows beyond the end of their frame",
      file: "packages/log-store/src/segments/segment-format.ts",
      find: "    if (at + ROW_HEAD_BYTES > end) return undefined;\n",
      replace: "",
    },
    {
      name: "an index that is none",
      file: "packages/log-store/src/segments/segment-format.ts",
      find: "    if (!Number.isSafeInteger(row.index) || row.index < 1) return undefined;\n",
      replace: "",
    },
  ],
});
