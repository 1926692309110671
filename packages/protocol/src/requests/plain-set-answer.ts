/** The answer to the most frequent write, a `set` that does not ask for the previous entry, written and read without a row. */
import type { CommandResult } from "@aspenjs/api";
import { CellParser, CellWriter, headLength, SlabAllocator } from "@aspenjs/codec/internal";
import { integerCell } from "../fields/scalars.ts";
import { operationOf } from "../operations/operation-table.ts";

/** `[version, kind, [written, [set, revision, null]]]`, up to the revision. */
const BEFORE_REVISION = new Uint8Array([0x83, 1, operationOf("write").tag, 0x82, 0, 0x83, 0]);

const CBOR_NULL = 0xf6;
/** Cells that begin with a smaller byte are integers from 0 on. */
const CBOR_NEGATIVE = 0x20;

const SLAB_BYTES = 8_192;
const slabs = /* @__PURE__ */ new SlabAllocator(SLAB_BYTES);
const writer = /* @__PURE__ */ new CellWriter();

/** @returns `undefined` for every other answer */
export function encodePlainSetAnswer(result: CommandResult): Uint8Array | undefined {
  if (result.kind !== "written" || result.result.kind !== "set" || result.result.previous !== undefined) {
    return undefined;
  }
  const revision = integerCell("a revision", result.result.revision);
  const bytes = slabs.take(BEFORE_REVISION.byteLength + headLength(revision) + 1);
  writer.moveTo(bytes, 0);
  writer.copy(BEFORE_REVISION);
  writer.integer(revision);
  writer.nothing();
  return bytes;
}

/**
 * @returns `undefined` for every other answer, which the row decoder reads from its start
 * @throws DecodeError on bytes that are not a row
 */
export function decodePlainSetAnswer(bytes: Uint8Array): CommandResult | undefined {
  const start = BEFORE_REVISION.byteLength;
  for (let at = 0; at < start; at += 1) if (bytes[at] !== BEFORE_REVISION[at]) return undefined;
  // Between them and the null at the end is the revision, and nothing else.
  const end = bytes.byteLength - 1;
  if (end <= start || bytes[end] !== CBOR_NULL) return undefined;
  const cells = new CellParser(bytes.subarray(start, end), 1);
  const revision = (bytes[start] ?? CBOR_NEGATIVE) < CBOR_NEGATIVE ? cells.cell() : undefined;
  return typeof revision === "number" && cells.isDone
    ? { kind: "written", result: { kind: "set", revision } }
    : undefined;
}
