/**
 * A batch is one log entry that holds several writes: the row `[2, logTimeMs, items]`. The items are byte strings, one after the
 * other, each with the cells of a session and a write. A request for several writes has the same items, so the leader copies
 * them into the log in one piece. Applying a batch is the same as applying an entry for each write. SPEC.md, section 1.
 */
import { DecodeError, decodeRow } from "@aspenjs/codec";
import { CellParser, CellWriter, headLength, SlabAllocator } from "@aspenjs/codec/internal";
import type { WriteCommand } from "@aspenjs/kv";
import { isWrite } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { integerCell } from "../fields/scalars.ts";
import { LOG_COMMAND_BYTES_MAX, WRITE_BATCH_MAX } from "../limits.ts";
import { decodeLogCommand, stampLogCommand } from "./log-command.ts";
import { PLAIN_SET_CELLS_MAX, readPlainSet } from "./plain-set.ts";
import type { SessionReference } from "./session-reference.ts";

/** One write of a batch. */
export interface BatchItem {
  readonly session: SessionReference | undefined;
  readonly command: WriteCommand;
  /**
   * The offset of this write's cells in the batch's items. Its CBOR header lies between the previous `end` and this
   * `start`.
   */
  readonly start: number;
  readonly end: number;
}

/**
 * Input for a batch: either the `cells` of one write, from `logCommandCells`, or the encoded `items` of several writes.
 */
export interface BatchPart {
  readonly kind: "cells" | "items";
  readonly bytes: Uint8Array;
}

const FORMAT_VERSION = 2;
const BATCH_CELLS = 3;
/** The CBOR header of a list of three cells. It identifies a batch, because a single command is a list of four. */
const BATCH_HEAD = 0x83;

const SLAB_BYTES = 8_192;
const slabs = /* @__PURE__ */ new SlabAllocator(SLAB_BYTES);
const writer = /* @__PURE__ */ new CellWriter();

/** Joins the parts into one log entry. Together they must have at most `WRITE_BATCH_MAX` writes. */
export function encodeLogBatch(parts: readonly BatchPart[], logTimeMs: number): Uint8Array {
  let itemsBytes = 0;
  for (const { kind, bytes } of parts) {
    itemsBytes += bytes.byteLength + (kind === "cells" ? headLength(bytes.byteLength) : 0);
  }
  const headBytes =
    headLength(BATCH_CELLS) + headLength(FORMAT_VERSION) + headLength(integerCell("a log time", logTimeMs));
  const byteLength = headBytes + headLength(itemsBytes) + itemsBytes;
  assert(byteLength <= LOG_COMMAND_BYTES_MAX, "an encoded batch fits its bound");
  const batch = slabs.take(byteLength);
  writer.moveTo(batch, 0);
  writer.list(BATCH_CELLS);
  writer.integer(FORMAT_VERSION);
  writer.integer(logTimeMs);
  writer.bytesHead(itemsBytes);
  for (const { kind, bytes } of parts) {
    if (kind === "cells") writer.bytes(bytes);
    else writer.copy(bytes);
  }
  return batch;
}

export function isLogBatch(bytes: Uint8Array): boolean {
  return bytes[0] === BATCH_HEAD;
}

/**
 * Returns the log time and the encoded writes of a batch. `items` is a view of `bytes`, not a copy.
 * @throws DecodeError
 */
export function decodeLogBatch(bytes: Uint8Array): { readonly logTimeMs: number; readonly items: Uint8Array } {
  const row = decodeRow(bytes, LOG_COMMAND_BYTES_MAX, undefined, true);
  row.integer("version", FORMAT_VERSION, FORMAT_VERSION);
  const batch = { logTimeMs: row.integer("logTimeMs"), items: row.bytes("items", LOG_COMMAND_BYTES_MAX) };
  row.end();
  return batch;
}

/**
 * Decodes the writes of a batch. Their values are views of `items`, so the caller must not change those bytes.
 * @param pool receives a copy of the short value of a `set`, so that the value does not keep all of `items` in memory
 * @throws DecodeError
 */
export function decodeBatchItems(items: Uint8Array, pool?: SlabAllocator): readonly BatchItem[] {
  const cells = new CellParser(items, WRITE_BATCH_MAX * PLAIN_SET_CELLS_MAX, true, pool);
  const writes: BatchItem[] = [];
  while (!cells.isDone) {
    if (writes.length === WRITE_BATCH_MAX) throw new DecodeError(`a batch has at most ${WRITE_BATCH_MAX} writes`);
    const end = cells.enterBytes();
    const start = cells.offset;
    const { session, command } = readPlainSet(cells, end) ?? decodeAnyWrite(items.subarray(start, end));
    writes.push({ session, command, start, end });
    cells.moveTo(end);
  }
  return writes;
}

/**
 * Decodes one write of a batch. Other actions are rejected, because they need a log index of their own: for example,
 * the id of a session is the index of the entry that opened it.
 */
function decodeAnyWrite(cells: Uint8Array): Pick<BatchItem, "session" | "command"> {
  const { session, action } = decodeLogCommand(stampLogCommand(cells, 0), true);
  if (!isWrite(action)) throw new DecodeError("a batch holds only writes");
  return { session, command: action };
}

/**
 * Splits a log entry into commands for `decodeLogCommand`. Each write of a batch is encoded as if it were an entry of
 * its own.
 * @throws DecodeError
 */
export function commandsOfEntry(bytes: Uint8Array): readonly Uint8Array[] {
  if (!isLogBatch(bytes)) return [bytes];
  const { logTimeMs, items } = decodeLogBatch(bytes);
  return decodeBatchItems(items).map(({ start, end }) => stampLogCommand(items.subarray(start, end), logTimeMs));
}
