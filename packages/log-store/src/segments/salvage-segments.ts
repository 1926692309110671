/**
 * What a search of damaged segment files has found. An entry is trusted if its hash follows from the row before it, or
 * if the checksum of its frame (one commit) is right.
 */
import { crc32 } from "node:zlib";
import { tryDecode } from "@aspenjs/codec/internal";
import type { LogEntry, LogIndex, LogState } from "@aspenjs/ports";
import { undoFlippedBit } from "@aspenjs/runtime/internal";
import { ifPresent, readFile } from "@aspenjs/runtime/internal/fs";
import { loadChainHasher } from "../rows/chain-hasher.ts";
import { decodeEntry } from "../rows/entry-codec.ts";
import { decodeHeader, emptyHeader } from "../rows/log-header.ts";
import { isLinked, rowEntryBytes, rowHash } from "../rows/stored-row.ts";
import {
  alignedOffset,
  FRAME_HEAD_BYTES,
  readDurableEnd,
  ROW_HEAD_BYTES,
  SEGMENT_HEAD_BYTES,
} from "./segment-format.ts";
import { findSegments } from "./segment-log.ts";

interface SalvagedLog {
  /** The entries that were found, in order, with gaps where entries are lost. */
  readonly entries: readonly LogEntry[];
  /** The state from the log's last header, or `undefined` if the end of the log is lost. */
  readonly state: LogState | undefined;
}

/** Searches damaged segment files byte by byte for intact entries. Only those after index `after` are returned. */
export async function salvageSegments(directory: string, after: LogIndex): Promise<SalvagedLog> {
  const hasher = await loadChainHasher();
  const entries: LogEntry[] = [];
  const dropAfter = (index: LogIndex): void => {
    while ((entries.at(-1)?.index ?? 0) > index) entries.pop();
  };
  let state: LogState | undefined;
  let previous = emptyHeader("salvaged").base;
  for (const { path, position } of (await ifPresent(findSegments(directory))) ?? []) {
    const bytes = await readFile(path);
    let [intactEnd, headerEnd] = [0, 0];
    for (let at = SEGMENT_HEAD_BYTES; at + FRAME_HEAD_BYTES <= bytes.byteLength; at += 1) {
      if (at % FRAME_HEAD_BYTES === 0 && bytes.readDoubleLE(at + 8) === position + at) {
        const end = at + bytes.readUInt32LE(at + 4);
        const body = bytes.subarray(at + FRAME_HEAD_BYTES, end);
        const difference = crc32(body) ^ bytes.readUInt32LE(at + 16);
        if (difference === 0) intactEnd = end;
        else undoFlippedBit(body, difference);
        // A seal, the frame that closes a segment, has no header. The log's end is then unknown until the next segment
        // is read.
        state = tryDecode(
          (header) => decodeHeader(hasher, header).state,
          body.subarray(0, bytes.readUInt16LE(at + 20)),
        );
        headerEnd = alignedOffset(end);
        dropAfter(state?.last.index ?? Infinity);
      }
      const index = bytes.readDoubleLE(at);
      if (index < 1 || !Number.isSafeInteger(index)) continue;
      const row = bytes.subarray(at + ROW_HEAD_BYTES, at + ROW_HEAD_BYTES + bytes.readUInt32LE(at + 8));
      const entry = tryDecode(decodeEntry, rowEntryBytes(row));
      if (entry?.index !== index) continue;
      const isIntact = at < intactEnd || isLinked(hasher, previous, row);
      previous = rowHash(row);
      if (!isIntact) continue;
      dropAfter(index - 1);
      if (index > after) entries.push(entry);
      at += ROW_HEAD_BYTES + row.byteLength - 1;
    }
    if (headerEnd === 0 || headerEnd < readDurableEnd(bytes)) state = undefined;
  }
  return { entries, state };
}
