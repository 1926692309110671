/**
 * The changes of consecutive revisions as one row of the state file: `[[logTimeMs, changes], …]`, the oldest first,
 * with the changes of each revision as in `change-row.ts`. One row for each revision would cost SQLite several times as
 * much. The last revision is stored alongside it.
 */
import { DecodeError, decodeRow } from "@aspenjs/codec";
import { CellWriter, headLength } from "@aspenjs/codec/internal";
import type { Revision } from "@aspenjs/kv";
import type { SavedChanges } from "./change-row.ts";
import type { SegmentPart } from "./change-segment.ts";
import { stateMachineLimits } from "../limits.ts";

export interface ChangeChunk {
  readonly lastRevision: Revision;
  readonly content: Uint8Array;
}

/** The maximum size of the CBOR heads that a chunk adds around the changes of one revision. */
const HEAD_BYTES_MAX = 32;
/**
 * What one revision counts towards the decoder's limit on cells: 1 for its list, 1 for its time and 4 for its bytes.
 */
const REVISION_WEIGHT = 6;
const { chunkRevisionsMax, changeRowBytesMax } = stateMachineLimits;

export function encodeChunk({ lastRevision, count, cells }: SegmentPart): ChangeChunk {
  const headBytes = headLength(count);
  const content = new Uint8Array(headBytes + cells.byteLength);
  const writer = new CellWriter();
  writer.moveTo(content, 0);
  writer.list(count);
  writer.copy(cells);
  return { lastRevision, content };
}

/**
 * Splits a chunk into the changes of its revisions, which stay encoded and share the chunk's bytes.
 * @throws DecodeError
 */
export function decodeChunk({ lastRevision, content }: ChangeChunk): readonly SavedChanges[] {
  const bytesMax = changeRowBytesMax + stateMachineLimits.chunkBytesMax + chunkRevisionsMax * HEAD_BYTES_MAX;
  const row = decodeRow(content, bytesMax, 1 + chunkRevisionsMax * REVISION_WEIGHT, true);
  const count = row.remaining;
  if (count === 0 || count > chunkRevisionsMax) throw new DecodeError(`${count} revisions in one chunk`);
  return Array.from({ length: count }, (_, position) => {
    const cells = row.row("revision");
    const logTimeMs = cells.integer("logTimeMs");
    const changes = cells.bytes("changes", changeRowBytesMax);
    cells.end();
    return { revision: lastRevision - count + 1 + position, logTimeMs, content: changes };
  });
}
