/** The cells that messages and rows about documents have in common. */
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import { limits, type DocumentImport } from "@aspenjs/kv";
import { DOCUMENT_NAME_BYTES_MAX, documentNameProblem } from "@aspenjs/kv/internal";
import { hexToBytes } from "@aspenjs/runtime/internal";
import { integerCell } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { encodeHex } from "../text/hex.ts";

const KEY_BYTES = 32;

/** Encodes the id of a document or an author, which is a public key in hex, as bytes. */
export function keyIdCell(id: string): Uint8Array {
  return Uint8Array.from(hexToBytes(id));
}

/** @throws DecodeError */
export function readKeyId(row: RowReader, name: string): string {
  return encodeHex(row.fixedBytes(name, KEY_BYTES));
}

/** @throws DecodeError */
export function readDocumentName(row: RowReader): string {
  const name = row.text("name", DOCUMENT_NAME_BYTES_MAX);
  const problem = documentNameProblem(name);
  if (problem !== undefined) throw new DecodeError(problem);
  return name;
}

/** @throws DecodeError */
export function readPrefixes(row: RowReader, name: string): string[] {
  return row.list(name, protocolLimits.documentPrefixesMax, (items) => items.text("prefix", limits.keyBytesMax));
}

export function priorityCell(priority: number): number {
  return integerCell("a priority", priority, 0, protocolLimits.documentPriorityMax);
}

export function readPriority(row: RowReader): number {
  return row.integer("priority", 0, protocolLimits.documentPriorityMax);
}

export function importRow({ priority, isEnabled, prefixes, excludedPrefixes }: DocumentImport): Row {
  return [priorityCell(priority), isEnabled, prefixes, excludedPrefixes];
}

/** Reads the row to its end. @throws DecodeError */
export function readImport(row: RowReader): DocumentImport {
  const imported = {
    priority: readPriority(row),
    isEnabled: row.boolean("isEnabled"),
    prefixes: readPrefixes(row, "prefixes"),
    excludedPrefixes: readPrefixes(row, "excludedPrefixes"),
  };
  row.end();
  return imported;
}
