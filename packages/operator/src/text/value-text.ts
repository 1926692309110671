import type { KeyValueEntry } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { isErrorOf } from "@aspenjs/runtime/internal";
import type { CheckedValue } from "../values/checked-store.ts";
import { printable } from "./printable.ts";
import { formatBytes } from "./quantity.ts";

/** `ignoreBOM` keeps a byte order mark, which is part of the value. */
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const textEncoder = new TextEncoder();

/** Returns `undefined` for bytes that are not valid UTF-8. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch (error) {
    if (isErrorOf(error, TypeError)) return undefined;
    throw error;
  }
}

export function encodeText(text: string): Uint8Array {
  return textEncoder.encode(text);
}

/** A value in a JSON object: text if it is valid UTF-8, otherwise base64. Every value has exactly one form. */
export type ValueFields = { readonly value: string } | { readonly valueBase64: string };

export function valueFields(value: Uint8Array): ValueFields {
  const text = decodeText(value);
  return text === undefined ? { valueBase64: Buffer.from(value).toString("base64") } : { value: text };
}

/** Accepts canonical base64 with padding only: one text for each value. Returns `undefined` for everything else. */
export function decodeBase64(text: string): Uint8Array | undefined {
  const bytes = Buffer.from(text, "base64");
  return bytes.toString("base64") === text ? new Uint8Array(bytes) : undefined;
}

/** Formats a value for a table. Binary data appears as its size. A long text is shortened before it is escaped. */
export function printableValue(value: Uint8Array, widthMax?: number): string {
  const text = decodeText(value);
  if (text === undefined) return `(binary, ${value.byteLength} bytes)`;
  return printable(widthMax === undefined ? text : text.slice(0, widthMax * 2));
}

type ShownValue = Pick<KeyValueEntry, "value" | "blob"> | CheckedValue;

/** Returns the entry's bytes if it has them, or else the reference to the blob that holds its large value. */
function bytesOrBlob(entry: ShownValue): Uint8Array | ValueBlob {
  const { value = new Uint8Array(), blob } = entry as Partial<KeyValueEntry>;
  return blob === undefined || value.byteLength > 0 ? value : blob;
}

const HASH_DIGITS_SHOWN = 12;

/** Formats the value of an entry for a table. A large value that was not read appears as its size and hash. */
export function printableEntryValue(entry: ShownValue, widthMax?: number): string {
  const shown = bytesOrBlob(entry);
  if (!("hash" in shown)) return printableValue(shown, widthMax);
  return `(${formatBytes(shown.byteLength)}, BLAKE3 ${shown.hash.slice(0, HASH_DIGITS_SHOWN)}…)`;
}

/**
 * Returns the JSON fields for the value of an entry. A large value that was not read appears as `blob`, with its hash
 * and size.
 */
export function entryValueFields(
  entry: ShownValue,
): ValueFields | { readonly blob: { readonly hash: string; readonly byteLength: number } } {
  const shown = bytesOrBlob(entry);
  return "hash" in shown ? { blob: { hash: shown.hash, byteLength: shown.byteLength } } : valueFields(shown);
}
