import { unreachable } from "@aspenjs/runtime/internal";
import { formatCount } from "@aspenjs/operator/internal";
import { limits } from "../../../../limits.ts";
import { readLines } from "../../../../terminal/line-reader.ts";
import { NotTextError, textChunks } from "../../../../terminal/text-chunks.ts";
import { parseRecord } from "../record-line.ts";
import { csvRecords } from "./csv-records.ts";
import { EtcdReader } from "./etcd-objects.ts";
import { withWholeExports } from "./export-bounds.ts";
import { badOutcome, type ImportRecord } from "./import-record.ts";
import { jsonObjectRecords, type ObjectReader } from "./json-objects.ts";
import { lineRecords } from "./line-records.ts";
import {
  isRecognised,
  layoutOf,
  notTextReason,
  type FormatOptions,
  type JsonFormat,
  type SourceFormat,
  type SourceLayout,
} from "./source-format.ts";
import { consulOutcomes, RedisReader, type OtherTypes } from "./store-objects.ts";

export interface SourceOptions extends FormatOptions {
  /** The encoding of the file, as `TextDecoder` names it. By default a byte order mark decides, or else it is UTF-8. */
  readonly encoding?: string | undefined;
  readonly otherTypes?: OtherTypes | undefined;
  readonly allowPartial?: boolean | undefined;
}

export interface OpenedRecords {
  /**
   * The format of the source, or `undefined` if it was not recognised. `records` then has one record, with the reason.
   */
  readonly format: SourceFormat | undefined;
  /** Notes for the user about a table: which of its parts are not imported, and which separator was inferred. */
  readonly notes: readonly string[];
  readonly records: AsyncIterable<ImportRecord>;
}

const HEAD_BYTES = 65_536;
const LINE_FEED = 0x0a;
const RETURN = 0x0d;

/** Recognises the format of a source by its first bytes, and returns its records. */
export async function openRecords(chunks: AsyncIterable<Uint8Array>, options: SourceOptions): Promise<OpenedRecords> {
  try {
    const opened = await openText(textChunks(chunks, options.encoding), options);
    return { ...opened, records: untilNotText(opened.records) };
  } catch (error) {
    return { format: undefined, notes: [], records: only(notTextRecord(error)) };
  }
}

/** Passes the records on. If the source has bytes that cannot be decoded, the last record is a bad one for their line. */
async function* untilNotText(records: AsyncIterable<ImportRecord>): AsyncGenerator<ImportRecord, void, void> {
  try {
    yield* records;
  } catch (error) {
    yield notTextRecord(error);
  }
}

/** @throws the error, unless it is about bytes that cannot be decoded */
function notTextRecord(error: unknown): ImportRecord {
  if (!(error instanceof NotTextError)) throw error;
  const { line } = error;
  return { line, lastLine: line, byteLength: 0, endOffset: 0, outcome: badOutcome(notTextReason(error)) };
}

async function openText(chunks: AsyncIterable<Uint8Array>, options: SourceOptions): Promise<OpenedRecords> {
  const source = await withHead(chunks, (head) => isRecognised(head, options));
  const layout = await layoutOf(source.head, options, source.isWhole);
  const isOldMac = layout.kind === "lines" && source.head.includes(RETURN) && !source.head.includes(LINE_FEED);
  const records = withWholeExports(recordsOf(layout, isOldMac ? withLineFeeds(source.chunks) : source.chunks, options));
  return {
    format: layout.kind === "unknown" ? undefined : layout.kind === "table" ? "csv" : jsonFormatOf(layout),
    notes: layout.kind === "table" ? layout.csv.notes : [],
    records: options.expectKeys === undefined ? records : counted(records, options.expectKeys),
  };
}

function jsonFormatOf(layout: SourceLayout): SourceFormat {
  return layout.kind === "objects" ? layout.format : "jsonl";
}

function recordsOf(
  layout: SourceLayout,
  chunks: AsyncIterable<Uint8Array>,
  options: SourceOptions,
): AsyncIterable<ImportRecord> {
  const objectBytesMax = limits.importLineBytesMax;
  switch (layout.kind) {
    case "lines":
      return lineRecords(readLines(chunks, objectBytesMax));
    case "objects": {
      const reader = readerOf(layout.format, options);
      return jsonObjectRecords(chunks, { enclosure: layout.enclosure, objectBytesMax, reader });
    }
    case "table":
      return csvRecords(chunks, layout.csv, objectBytesMax);
    case "unknown":
      return only({ line: 1, lastLine: 1, byteLength: 0, endOffset: 0, outcome: badOutcome(layout.reason) });
    default:
      return unreachable(layout);
  }
}

function readerOf(format: JsonFormat, { otherTypes, allowPartial }: SourceOptions): ObjectReader {
  switch (format) {
    case "jsonl":
      return { object: (text) => [parseRecord(text)] };
    case "etcd":
      return new EtcdReader(allowPartial === true);
    case "consul":
      return { object: consulOutcomes };
    case "redis":
    case "redis-dump":
    case "object":
      return new RedisReader(format, otherTypes);
    default:
      return unreachable(format);
  }
}

/**
 * Passes the records on, and adds an error if their number differs from `--expect-keys`. Only this count can reveal
 * that a table or a file of another tool was cut off exactly at the end of a line.
 */
async function* counted(
  records: AsyncIterable<ImportRecord>,
  expected: number,
): AsyncGenerator<ImportRecord, void, void> {
  let count = 0;
  let line = 1;
  let endOffset = 0;
  for await (const record of records) {
    const { outcome } = record;
    if (outcome.kind === "part" ? outcome.part.offset === 0 : outcome.kind !== "empty" && outcome.kind !== "bound") {
      count += 1;
    }
    line = record.lastLine;
    endOffset = record.endOffset;
    yield record;
  }
  if (count === expected) return;
  const keys = `it has ${formatCount(count)} keys, and --expect-keys says ${formatCount(expected)}`;
  const outcome = badOutcome(`the file is ${count < expected ? "incomplete" : "not the expected one"}: ${keys}`);
  yield { line, lastLine: line, byteLength: 0, endOffset, outcome };
}

async function* only(record: ImportRecord): AsyncGenerator<ImportRecord, void, void> {
  yield record;
}

/**
 * Reads the start of the source until `isEnough` accepts it, and returns that head together with the complete stream.
 */
async function withHead(
  chunks: AsyncIterable<Uint8Array>,
  isEnough: (head: Uint8Array) => Promise<boolean>,
): Promise<{ readonly head: Uint8Array; readonly isWhole: boolean; readonly chunks: AsyncIterable<Uint8Array> }> {
  const iterator = chunks[Symbol.asyncIterator]();
  const read: Uint8Array[] = [];
  let head = Buffer.alloc(0);
  while (head.byteLength < HEAD_BYTES) {
    const next = await iterator.next();
    if (next.done === true) return { head, isWhole: true, chunks: rejoined(read, iterator) };
    read.push(next.value);
    head = Buffer.concat([head, next.value]);
    if (next.value.includes(LINE_FEED) && (await isEnough(head.subarray(0, HEAD_BYTES)))) break;
  }
  return { head: head.subarray(0, HEAD_BYTES), isWhole: false, chunks: rejoined(read, iterator) };
}

async function* rejoined(
  read: readonly Uint8Array[],
  rest: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array, void, void> {
  try {
    yield* read;
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value;
  } finally {
    await rest.return?.();
  }
}

/** Turns carriage returns into line feeds, for files from classic Mac OS, whose lines end with CR alone. */
async function* withLineFeeds(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  for await (const chunk of chunks) yield chunk.map((byte) => (byte === RETURN ? LINE_FEED : byte));
}
