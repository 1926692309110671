/**
 * A batch is one log entry that holds several writes: the row `[2, [command]]`, in which each command is the bytes that an
 * entry of its own would have. Applying a batch is the same as applying such entries one after the other, so each write has
 * its own session number, revision and result. SPEC.md, section 1.
 */
import { decodeRow } from "@aspenjs/codec";
import { CellWriter, headLength, SlabAllocator } from "@aspenjs/codec/internal";
import { assert } from "@aspenjs/runtime/internal";
import { LOG_COMMAND_BYTES_MAX, WRITE_BATCH_MAX } from "../limits.ts";
import { stampOf } from "./log-command.ts";

const FORMAT_VERSION = 2;
/** The head of a list of two cells, which a single command never has. */
const BATCH_HEAD = 0x82;

const SLAB_BYTES = 65_536;
const slabs = /* @__PURE__ */ new SlabAllocator(SLAB_BYTES);
const writer = /* @__PURE__ */ new CellWriter();

/** @param writes the results of `logCommandCells` or `writeRequestCells`, each for a write */
export function encodeLogBatch(writes: readonly Uint8Array[], logTimeMs: number): Uint8Array {
  assert(writes.length > 0 && writes.length <= WRITE_BATCH_MAX, "the writes of a batch fit their bound");
  const stamp = stampOf(logTimeMs);
  let byteLength = headLength(2) + headLength(FORMAT_VERSION) + headLength(writes.length);
  for (const cells of writes) {
    const commandBytes = stamp.byteLength + cells.byteLength;
    byteLength += headLength(commandBytes) + commandBytes;
  }
  assert(byteLength <= LOG_COMMAND_BYTES_MAX, "an encoded batch fits its bound");
  const bytes = slabs.take(byteLength);
  writer.moveTo(bytes, 0);
  writer.list(2);
  writer.integer(FORMAT_VERSION);
  writer.list(writes.length);
  for (const cells of writes) {
    writer.bytesHead(stamp.byteLength + cells.byteLength);
    writer.copy(stamp);
    writer.copy(cells);
  }
  return bytes;
}

export function isLogBatch(bytes: Uint8Array): boolean {
  return bytes[0] === BATCH_HEAD;
}

/**
 * The commands of a log entry for `decodeLogCommand`, as views of the given bytes: those of a batch, or else its only one.
 * @throws DecodeError
 */
export function commandsOfEntry(bytes: Uint8Array): readonly Uint8Array[] {
  if (!isLogBatch(bytes)) return [bytes];
  const row = decodeRow(bytes, LOG_COMMAND_BYTES_MAX, undefined, true);
  row.integer("version", FORMAT_VERSION, FORMAT_VERSION);
  const commands = row.list("commands", WRITE_BATCH_MAX, (items) => items.bytes("command", LOG_COMMAND_BYTES_MAX));
  row.end();
  return commands;
}
