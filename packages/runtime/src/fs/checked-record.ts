/** A checksum for small JSON files. Files without a checksum are accepted. */
import { crc32 } from "node:zlib";
import { AspenError } from "../errors/aspen-error.ts";
import { UNCHECKED_FIELDS } from "./migrations/unchecked-fields.ts";

/** The record with a `checksum` field that covers its other fields, except `version` and `pending`. */
export function withChecksum(record: object): object {
  return { ...record, checksum: checksumOf(record) };
}

/** @throws AspenError `corrupt` if the record has a checksum that does not match */
export function assertChecksum(path: string, record: object): void {
  if (!("checksum" in record) || record.checksum === checksumOf(record)) return;
  const remedy =
    "Restore it from a copy, and keep the damaged file: changes since that copy, such as a new secret, are lost. " +
    'If you edited it on purpose, remove its "checksum" field';
  throw new AspenError("corrupt", `${path} is damaged: it does not match its checksum. ${remedy}`);
}

function checksumOf(record: object): number {
  const fields = Object.entries(record).filter(([name, value]) => !UNCHECKED_FIELDS.has(name) && value !== undefined);
  return crc32(JSON.stringify(fields.toSorted(([left], [right]) => (left < right ? -1 : 1))));
}
