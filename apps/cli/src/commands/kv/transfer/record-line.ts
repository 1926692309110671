/**
 * The JSON Lines format of imports and exports.
 *
 * IJ1  A line is `{"key": "…", "value": "…"}` if the value is valid UTF-8, otherwise `{"key": "…", "valueBase64": "…"}`.
 * IJ2  A pair has exactly one printed form, byte for byte.
 * IJ3  Parsing a printed line returns the same pair.
 * IJ4  Parsing is strict: a line with anything unknown or invalid is rejected with the reason. Only empty lines are
 *      skipped.
 * IJ5  A value above 1 MiB is several consecutive lines, `{"key": "…", "size": N, "offset": M, "valueBase64": "…"}`, of 64 KiB
 *      each but the last. A directory of any size has such lines too, with `"directory": true`.
 * IJ6  An export lies between the lines `EXPORT_BEGIN` and `EXPORT_END`, so that a cut at any byte shows. A file without
 *      both lines has format 1.
 * IJ7  A key with a time to live has `"expiresAt"`, a date in ISO 8601, on each of its lines. A key of a granted lease
 *      has no line, because it would outlive its holder.
 *      The exception is a node that cannot tell the two apart: there, the only key of a lease gets the date of that lease.
 */
import { limits } from "@aspenjs/kv";
import {
  decodeBase64,
  decodeText,
  encodeText,
  parseDate,
  safeJson,
  UsageError,
  valueFields,
} from "@aspenjs/operator/internal";
import { badOutcome, pairOutcome, type DatedPair, type RecordOutcome, type ValuePart } from "./source/import-record.ts";

const FORMAT = 2;
export const EXPORT_BEGIN: string = JSON.stringify({ aspenExport: "begin", format: FORMAT });
export const EXPORT_END: string = JSON.stringify({ aspenExport: "end" });

const EXAMPLE = '{"key":"greeting","value":"hello"}';

/**
 * The size of each part of a large value in an export. It is small, so that the text of a part is cheap for the garbage
 * collector.
 */
export const PART_BYTES = 65_536;

/** Formats a key and its value as one line of an export, without the line feed. */
export function formatRecord({ key, value, expiresAt }: DatedPair): string {
  return safeJson({ key, ...valueFields(value), ...dateField(expiresAt) });
}

/** Formats one part of a large value as a line of an export, without the line feed. */
export function formatPart({ key, byteLength, offset, value, isDirectory, expiresAt }: ValuePart): string {
  return safeJson({
    key,
    ...(isDirectory && { directory: true }),
    size: byteLength,
    offset,
    valueBase64: Buffer.from(value).toString("base64"),
    ...dateField(expiresAt),
  });
}

function dateField(epochMs: number | undefined): { readonly expiresAt?: string } {
  return epochMs === undefined ? {} : { expiresAt: new Date(epochMs).toISOString() };
}

export function parseRecord(line: Uint8Array): RecordOutcome {
  const text = decodeText(line);
  if (text === undefined) return badOutcome("the line is not valid UTF-8");
  if (text.trim() === "") return { kind: "empty" };
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const isCut = /^\s*\{/.test(text) && !text.includes("}");
    return badOutcome(`the line is not valid JSON, as in ${EXAMPLE}${isCut ? "; it is incomplete" : ""}`);
  }
  return typeof record === "object" && record !== null && !Array.isArray(record)
    ? readFields(new Map(Object.entries(record)), text)
    : badOutcome(`the line is not a JSON object, as in ${EXAMPLE}`);
}

function readFields(fields: ReadonlyMap<string, unknown>, text: string): RecordOutcome {
  if (fields.has("aspenExport")) return readBound(fields);
  const isPart = fields.has("size") && fields.has("offset");
  const names = isPart ? ["key", "directory", "size", "offset", "valueBase64"] : ["key", "value", "valueBase64"];
  const unknown = [...fields.keys()].find((name) => !names.includes(name) && name !== "expiresAt");
  if (unknown !== undefined) {
    const hint = fields.has("key") ? "" : "; --from object imports the fields of an object as keys";
    return badOutcome(
      `unknown field "${unknown}"; a line has only "key", "value" or "valueBase64", and "expiresAt"${hint}`,
    );
  }
  const key = fields.get("key");
  if (typeof key !== "string") return badOutcome('"key" must be a string');
  if (fields.has("value") === fields.has("valueBase64")) {
    return badOutcome('a line must have either "value" or "valueBase64"');
  }
  const value = fields.has("value") ? readText(fields.get("value")) : readBase64(fields.get("valueBase64"));
  if (typeof value === "string") return badOutcome(value);
  const expiresAt = fields.has("expiresAt") ? readDate(fields.get("expiresAt")) : undefined;
  if (typeof expiresAt === "string") return badOutcome(expiresAt);
  const textCount = [...fields.values()].filter((field) => typeof field === "string").length;
  if (stringCount(text) > fields.size + textCount) return badOutcome("a field occurs twice");
  if (value.byteLength > limits.valueBytesMax) {
    return badOutcome(`the value has ${value.byteLength} bytes, more than the limit of ${limits.valueBytesMax}`);
  }
  const outcome = pairOutcome(expiresAt === undefined ? { key, value } : { key, value, expiresAt });
  return isPart && outcome.kind === "pair" ? readPart(outcome.pair, fields) : outcome;
}

function readBound(fields: ReadonlyMap<string, unknown>): RecordOutcome {
  const [bound, format] = [fields.get("aspenExport"), fields.get("format")];
  if (typeof format === "number" && format > FORMAT) {
    return badOutcome(`the export has format ${format}; import it with the release of Aspen that wrote it`);
  }
  if (bound === "begin" && format === FORMAT && fields.size === 2) return { kind: "bound", bound };
  if (bound === "end" && fields.size === 1) return { kind: "bound", bound };
  return badOutcome(`the line is neither ${EXPORT_BEGIN} nor ${EXPORT_END}`);
}

function readPart(pair: DatedPair, fields: ReadonlyMap<string, unknown>): RecordOutcome {
  const byteLength = fields.get("size");
  const offset = fields.get("offset");
  const isDirectory = fields.get("directory");
  if (isDirectory !== undefined && isDirectory !== true) return badOutcome('"directory" must be true');
  const sizeAbove = isDirectory ? 0 : limits.valueBytesMax;
  if (typeof byteLength !== "number" || !Number.isSafeInteger(byteLength) || byteLength <= sizeAbove) {
    return badOutcome(`"size" must be an integer above ${sizeAbove}`);
  }
  if (typeof offset !== "number" || offset < 0 || offset >= byteLength || offset % PART_BYTES !== 0) {
    return badOutcome(`"offset" must be a multiple of ${PART_BYTES} below "size"`);
  }
  if (pair.value.byteLength !== Math.min(PART_BYTES, byteLength - offset)) {
    return badOutcome(`the part has ${pair.value.byteLength} bytes, which do not fit its "size" and "offset"`);
  }
  return { kind: "part", part: { ...pair, byteLength, offset, ...(isDirectory && { isDirectory }) } };
}

/**
 * Counts the strings in valid JSON text. The count reveals a repeated field, which `JSON.parse` would silently drop.
 */
function stringCount(text: string): number {
  let count = 0;
  for (let start = text.indexOf('"'); start !== -1; start = text.indexOf('"', start + 1)) {
    do start = text.indexOf('"', start + 1);
    while (isEscaped(text, start));
    count += 1;
  }
  return count;
}

function isEscaped(text: string, position: number): boolean {
  let before = position;
  while (text[before - 1] === "\\") before -= 1;
  return (position - before) % 2 === 1;
}

/** Returns the bytes, or the reason why the field is invalid. */
function readText(text: unknown): Uint8Array | string {
  if (typeof text !== "string") return '"value" must be a string';
  return text.isWellFormed() ? encodeText(text) : '"value" has an unpaired surrogate';
}

/** Returns the milliseconds since 1970, or the reason why the field is invalid. */
function readDate(text: unknown): number | string {
  try {
    return parseDate(typeof text === "string" ? text : JSON.stringify(text));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return `"expiresAt": ${error.message}`;
  }
}

function readBase64(text: unknown): Uint8Array | string {
  const bytes = typeof text === "string" ? decodeBase64(text) : undefined;
  return bytes ?? '"valueBase64" must be base64 with padding';
}
