/**
 * Recognises the format of an import by its first bytes.
 *
 * IF1  Only the names and types of fields decide, never the text of a key or a value.
 * IF2  What can be read in two ways is refused, with the option that settles it.
 */
import { withoutOwnSecrets } from "@aspenjs/runtime/internal";
import type { NotTextError } from "../../../../terminal/text-chunks.ts";
import { findCsvLayout, type CsvLayout, type CsvOptions } from "./csv-layout.ts";
import { firstFields, type FieldStarts } from "./first-fields.ts";
import type { Enclosure } from "./json-objects.ts";
import { CONSUL_FIELDS } from "./store-objects.ts";

export const SOURCE_FORMATS = ["jsonl", "etcd", "consul", "redis", "redis-dump", "object", "csv"] as const;
export type SourceFormat = (typeof SOURCE_FORMATS)[number];

export type JsonFormat = Exclude<SourceFormat, "csv">;

export type SourceLayout =
  /** JSON Lines as `aspen kv export` writes them, with one record on each line. */
  | { readonly kind: "lines" }
  | { readonly kind: "objects"; readonly format: JsonFormat; readonly enclosure: Enclosure }
  | { readonly kind: "table"; readonly csv: CsvLayout }
  | Unknown;

interface Unknown {
  readonly kind: "unknown";
  readonly reason: string;
}

export interface FormatOptions extends CsvOptions {
  readonly format?: SourceFormat | undefined;
  readonly expectKeys?: number | undefined;
}

const ETCD_COMMAND = 'etcdctl get "" --prefix -w json';
const FORMS = `"aspen kv import --help" lists the formats`;
const EMPTY = "the file is empty, so its export has failed";
const NUMBER_START = /\d/;

/**
 * Determines the format and layout of a source from `head`, its first bytes.
 * @param isWhole whether `head` is the whole source
 */
export async function layoutOf(head: Uint8Array, options: FormatOptions, isWhole: boolean): Promise<SourceLayout> {
  const { format, columns, delimiter, headerLine } = options;
  const text = Buffer.from(head).toString().trimStart();
  const problem = foreignProblem(text);
  if (problem !== undefined) return unknown(problem);
  if (text === "") {
    const isNeverEmpty = format === "etcd" || format === "consul" || format === "object";
    if (isNeverEmpty) return unknown(EMPTY);
    const isRefused = isWhole && options.expectKeys !== 0;
    return isRefused ? unknown(`${EMPTY}; if there really were no keys, use --expect-keys 0`) : { kind: "lines" };
  }
  const isJson = /^[[{]/.test(text);
  const isTable = format === "csv" || (format === undefined && (columns ?? delimiter ?? headerLine) !== undefined);
  if (isTable || (format === undefined && !isJson)) {
    const csv = await findCsvLayout(head, options, isWhole);
    if (csv === undefined) return unknown(isTable ? noColumns(options) : noFormat(text));
    return typeof csv === "string" ? unknown(csv) : { kind: "table", csv };
  }
  const chosen = format ?? jsonFormat(text);
  if (typeof chosen !== "string") return chosen;
  if (!isJson) return unknown(notJson(chosen));
  if (chosen === "jsonl" && isObjectOnOneLine(text)) return { kind: "lines" };
  if (text.startsWith("[")) return { kind: "objects", format: chosen, enclosure: "[" };
  // An object with a `key` is a single entry of etcd, as `jq '.kvs[]'` prints it. Any other is a whole response.
  const isAnswer = chosen === "etcd" && !firstFields(text).has("key");
  return { kind: "objects", format: chosen, enclosure: isAnswer ? "{[" : "" };
}

/**
 * Whether the layout is already certain from `head`. The import then starts without waiting for more input, because a
 * pipe may stay open for hours after its first lines.
 */
export async function isRecognised(head: Uint8Array, options: FormatOptions): Promise<boolean> {
  const layout = await layoutOf(head, options, false);
  if (layout.kind === "table") return layout.csv.isSettled;
  return layout.kind === "lines" && /^\s*\{.*\}[ \t\r]*\n/.test(Buffer.from(head).toString());
}

function unknown(reason: string): Unknown {
  return { kind: "unknown", reason };
}

/** Explains bytes that cannot be decoded. The start of the file may show that it is not meant to be text. */
export function notTextReason({ problem, start }: NotTextError): string {
  const advice = "if the file has another encoding, name it, as in --encoding windows-1252 or --encoding utf-16le";
  // A snapshot of etcd begins with zero bytes.
  const etcd = start[0] === 0 && start[1] === 0 ? `; export the keys of etcd with: ${ETCD_COMMAND}` : "";
  return foreignProblem(Buffer.from(start).toString("latin1")) ?? `the line ${problem}; ${advice}${etcd}`;
}

function noColumns({ columns, headerLine }: CsvOptions): string {
  const lines = headerLine === undefined ? "no line has" : `line ${headerLine} does not have`;
  if (columns !== undefined) return `${lines} the columns ${columns.key} and ${columns.value}`;
  return `${lines} the column names "key" and "value"; name the columns, as in --columns id,text, or --columns 1,2`;
}

function noFormat(text: string): string {
  const start = JSON.stringify(withoutOwnSecrets(text.split(/[\r\n]/)[0] ?? "").slice(0, 40));
  const reason = `${start} is neither JSON, as in {"key":"greeting","value":"hello"}, nor a table with the columns "key" and "value"`;
  return `${reason}; --columns names other columns; export the keys of etcd with: ${ETCD_COMMAND}; ${FORMS}`;
}

function notJson(format: JsonFormat): string {
  if (format === "etcd") return `this is not JSON; export the keys with: ${ETCD_COMMAND}`;
  if (format === "consul") return "this is not JSON; export the keys with: consul kv export";
  return "this is not JSON";
}

/**
 * Recognises an export of etcd, Redis or Consul by the names and types of its fields, never by the text of keys or
 * values (IF1). Aspen's own format has none of these fields, and is the default.
 */
function jsonFormat(text: string): JsonFormat | Unknown {
  const fields = firstFields(text);
  const isNumber = (name: string): boolean => NUMBER_START.test(fields.get(name) ?? "");
  if (isEtcdEntry(fields) || isEtcdEntry(firstFields(text, "kvs"))) return "etcd";
  const header = firstFields(text, "header");
  if (header.has("cluster_id") || (header.has("revision") && fields.get("kvs") === "[")) return "etcd";
  if (fields.get("kvs") === "[") {
    return unknown(`"kvs" lacks the revisions of a dump of etcd; if its keys and values are base64, use --from etcd`);
  }
  if (isNumber("db") && fields.has("key") && fields.has("type")) return "redis";
  if (!(fields.has("key") && isNumber("flags")) && !(fields.has("Key") && isNumber("Flags"))) return "jsonl";
  const isAsOfConsul = text.startsWith("[") || fields.has("ModifyIndex");
  if (isAsOfConsul && [...fields.keys()].every((name) => CONSUL_FIELDS.has(name))) return "consul";
  return unknown(
    `the entries have "flags", but this is not what Consul exports; if the values are base64, use --from consul; ` +
      `if they are text, keep only the fields "key" and "value": jq -c '{key, value}'`,
  );
}

function isEtcdEntry(fields: FieldStarts): boolean {
  return fields.has("key") && fields.has("mod_revision");
}

/**
 * Whether the text is JSON Lines, and not an object that spans several lines. A first line with `"key"` but no closing
 * brace counts as an invalid line of JSON Lines.
 */
function isObjectOnOneLine(text: string): boolean {
  const line = /^[^\r\n]*/.exec(text)?.[0] ?? "";
  return text.startsWith("{") && (line.includes("}") || line === text || /"key"/.test(line));
}

/**
 * Recognises files that cannot be imported, such as archives and snapshots, and returns advice on what to do instead.
 */
function foreignProblem(text: string): string | undefined {
  if (text.startsWith("\u001F\u008B")) return "the file is compressed; use: gunzip -c FILE | aspen kv import -";
  if (text.startsWith("PK\u0003\u0004")) return "this is a workbook or a ZIP archive; save the table as CSV";
  if (/^aspen-backup \d+\n/.test(text)) return 'this is a backup of a cluster; "aspen-node restore" reads it';
  if (text.startsWith("SQLite format 3\0")) {
    return 'this is a database of SQLite; if it is the copy of a document, "aspen doc ls" reads it';
  }
  if (/^REDIS00\d\d[^\w,;|\t]/.test(text)) {
    return "this is a snapshot of Redis; convert it with: redis-dump, or rdb -c json FILE";
  }
  if (/^\*\d+\r\n\$\d+\r\n/.test(text)) return "this is the log of Redis; export its keys with redis-dump";
  if (text.startsWith("```")) return "the file starts with ```, which is not data; remove the lines with it";
  return undefined;
}
