import { decodeText } from "@aspenjs/operator/internal";
import { expect, test, describe } from "vitest";
import { collected, textBytes } from "../../../../../test/memory-host.ts";
import { openRecords, type SourceOptions } from "./open-records.ts";

const GUESSED: SourceOptions = { format: undefined, encoding: undefined, columns: undefined, otherTypes: undefined };

async function* pieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes.byteLength; start += size) yield bytes.subarray(start, start + size);
}

/** `key=value` for each pair, and `line: reason` for what cannot be read. */
async function read(source: string | Uint8Array, options: Partial<SourceOptions> = {}, size = 65_536) {
  const bytes = typeof source === "string" ? textBytes(source) : source;
  const { format, records } = await openRecords(pieces(bytes, size), { ...GUESSED, ...options });
  const items: string[] = [];
  for (const { line, outcome } of await collected(records)) {
    if (outcome.kind === "pair") items.push(`${outcome.pair.key}=${decodeText(outcome.pair.value)}`);
    if (outcome.kind === "bad") items.push(`${line}: ${outcome.reason}`);
  }
  return { format, items };
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const PAIRS = ["config/max=1500", "user/1=José"];

const ETCD = JSON.stringify({
  header: { cluster_id: 324952591200643719n.toString(), revision: 4 },
  kvs: [
    { key: base64("config/max"), create_revision: 2, mod_revision: 2, version: 1, value: base64("1500") },
    { key: base64("user/1"), create_revision: 4, mod_revision: 4, version: 1, value: base64("José"), lease: 0 },
  ],
  count: 2,
});
const CONSUL = [
  { key: "config/max", flags: 0, value: base64("1500") },
  { key: "user/1", flags: 42, value: base64("José") },
];
const OURS = '{"key":"config/max","value":"1500"}\n{"key":"user/1","value":"José"}\n';
const REDIS =
  '{"db":0,"key":"config/max","ttl":-1,"type":"string","value":"1500","size":4}\n' +
  '{"db":0,"key":"user/1","ttl":60,"type":"string","value":"José","size":5}\n';
const CSV = "key,value\nconfig/max,1500\nuser/1,José\n";

const FILES: readonly (readonly [string, string, string])[] = [
  ["jsonl", "an export", OURS],
  ["jsonl", "an array", `[${OURS.trim().replace("\n", ",")}]`],
  ["jsonl", "objects over several lines", `${OURS.replaceAll(",", ",\n").replaceAll("{", "{\n")}`],
  ["etcd", "etcdctl", ETCD],
  ["etcd", "etcdctl and jq", JSON.stringify(JSON.parse(ETCD), undefined, 2)],
  ["etcd", "the fields in another order", `{"count":2,${/"kvs":\[.*\]/.exec(ETCD)?.[0]},"header":{}}`],
  ["consul", "consul kv export", JSON.stringify(CONSUL, undefined, "\t")],
  [
    "consul",
    "the HTTP interface of Consul",
    JSON.stringify(CONSUL.map(({ key, flags, value }) => ({ LockIndex: 0, Key: key, Flags: flags, Value: value }))),
  ],
  ["redis", "redis-dump", REDIS],
  ["csv", "commas", CSV],
  ["csv", "semicolons", CSV.replaceAll(",", ";")],
  ["csv", "a line for Excel and quotes", `sep=;\n${CSV.replaceAll(/[^,\n]+/g, '"$&"').replaceAll(",", ";")}`],
  [
    "csv",
    "a title, another column, and empty rows",
    `Users,,\n\nvalue,KEY ,note\n1500,config/max,x\n,,\nJosé,user/1,\n,,\n`,
  ],
  ["csv", "spaces after the commas", CSV.replaceAll(",", ", ")],
];

const SAVED: readonly (readonly [string, (text: string) => Uint8Array])[] = [
  ["UTF-8", (text) => textBytes(text)],
  ["a byte order mark", (text) => textBytes(`\ufeff${text}`)],
  ["UTF-16", (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["CRLF", (text) => textBytes(text.replaceAll("\n", "\r\n"))],
  ["CR", (text) => textBytes(text.replaceAll("\n", "\r"))],
  ["blank lines at the end", (text) => textBytes(`${text}\n  \n\n`)],
  ["no line end", (text) => textBytes(text.trimEnd())],
];

describe.each(FILES)("%s: %s", (format, _name, text) => {
  test.each(SAVED)("with %s", async (_saved, encode) => {
    expect(await read(encode(text))).toEqual({ format, items: PAIRS });
  });

  test("the chunks do not matter", async () => {
    for (const size of [1, 7]) expect(await read(text, {}, size)).toEqual({ format, items: PAIRS });
  });
});

test("a NUL in a text of a table is data", async () => {
  expect((await read("key,value\na,b\0\n")).items).toEqual(["a=b\0"]);
});

test("a table without column names, or with others", async () => {
  const columns = { key: "mail", value: "full name" };
  expect((await read("id;Mail;Full Name\n1;a@b;Ann\n", { columns })).items).toEqual(["a@b=Ann"]);
  expect((await read("Ann,a@b\n", { columns: { key: "2", value: "1" } })).items).toEqual(["a@b=Ann"]);
});

test("a text in a legacy encoding is read if it is named, and refused otherwise", async () => {
  const bytes = Buffer.from(CSV, "latin1");
  expect((await read(bytes, { encoding: "windows-1252" })).items).toEqual(PAIRS);
  const { items } = await read(bytes);
  expect(items).toEqual([expect.stringMatching(/^3: .*not valid UTF-8.*--encoding/)]);
});

test("UTF-16 without a byte order mark is read if it is named, and refused otherwise", async () => {
  const bytes = Buffer.from("a,1\n", "utf16le");
  const columns = { key: "1", value: "2" };
  expect((await read(bytes, { columns, encoding: "utf-16le" })).items).toEqual(["a=1"]);
  expect((await read(bytes, { columns })).items).toEqual([expect.stringContaining("--encoding utf-16le")]);
});

test("objects of names and values are imported if the user says so", async () => {
  const text = '{"config/max":"1500","user/1":"José"}';
  expect((await read(text)).items).toEqual([expect.stringContaining("--from object")]);
  expect((await read(text, { format: "redis" })).items).toEqual(PAIRS);
  const { items } = await read('{"a":["1"]}', { format: "redis", otherTypes: "json" });
  expect(items).toEqual(['a=["1"]']);
});

describe("what cannot be imported is named with its line", () => {
  test.each([
    ["config/max\n1500\n", 1, "etcdctl get"],
    [`${OURS}{"key":"x"}\n`, 3, '"value"'],
    [`${OURS}{"key":"x","value":"1"},\n`, 3, "JSON"],
    [`${ETCD.slice(0, -30)}`, 1, "incomplete"],
    [`${REDIS}{"db":0,"key":"tags","ttl":-1,"type":"set","value":["a"],"size":1}`, 3, "--other-types"],
    [`${REDIS}{"db":1,"key":"a","ttl":-1,"type":"string","value":"1","size":1}`, 3, "database 1"],
    [`${CSV}a,b,c\n`, 4, "double quotes"],
    [`${CSV}a\n`, 4, "1 of 2 columns"],
    [`${CSV},b\n`, 4, "key"],
    [`${CSV}"two\nlines",1\n"a"b,1\n`, 6, "double quote in the middle"],
    ["```csv\nkey,value\n```", 1, "```"],
    ["\u001f\b", 1, "neither"],
    [Buffer.of(0x1f, 0x8b, 8, 0, 1), 1, "gunzip"],
    ["aspen-backup 1\n\0", 1, "aspen-node restore"],
    ["PK\u0003\u0004", 1, "save the table as CSV"],
    ["REDIS0011\0", 1, "redis-dump"],
    ["\0\0etcd snapshot", 1, "binary"],
  ])("%#", async (text, line, reason) => {
    const problem = (await read(text)).items.at(-1);
    expect(problem).toMatch(new RegExp(`^${line}: `));
    expect(problem).toContain(reason);
  });
});

const WORDS = [
  "flags",
  "Flags",
  "Key",
  "mod_revision",
  "db",
  "type",
  "kvs",
  "header",
  '"kvs":[',
  '","flags":0,"',
  "\\",
];

test.each(WORDS)("IF1: our own export stays ours with the key and value %j", async (word) => {
  for (const value of [word, "true", `${word}${"x".repeat(70_000)}`]) {
    const line = JSON.stringify({ key: word, value });
    for (const text of [`${line}\n`, `[${line}]`]) {
      expect(await read(text)).toEqual({ format: "jsonl", items: [`${word}=${value}`] });
    }
  }
});

const NUMBERED = { columns: { key: "1", value: "2" } };
const AMBIGUOUS_REDIS = '{"key":"a","type":"string","value":"1"}';

test.each<[string, SourceOptions, string, SourceOptions, readonly string[]]>([
  ["a,b;c\n", NUMBERED, "--delimiter", { delimiter: "," }, ["a=b;c"]],
  ["a;1,5\n", NUMBERED, "--delimiter", { delimiter: ";" }, ["a=1,5"]],
  ["a,b\tc\n", NUMBERED, "--delimiter", { delimiter: "\t" }, ["a,b=c"]],
  ["key,value\n", NUMBERED, "--header-line", { headerLine: 0 }, ["key=value"]],
  ["a,b;c\nd,e;f;g\n", NUMBERED, "--delimiter", { delimiter: "," }, ["a=b;c", "d=e;f;g"]],
  ["a,1\nkey,value\nb,2\n", {}, "--header-line 2", { headerLine: 2 }, ["b=2"]],
  ["key,value\nkey,value\n", {}, "--header-line 1", { headerLine: 1 }, ["key=value"]],
  ["key,value,value\na,1,2\n", {}, "--columns 1,2 --header-line 1", { ...NUMBERED, headerLine: 1 }, ["a=1"]],
  ['{"key":"a","flags":1,"value":"MQ=="}\n', {}, "--from consul", { format: "consul" }, ["a=1"]],
  ['[{"key":"a","flags":1,"value":"MQ==","owner":"b"}]', {}, "--from consul", { format: "consul" }, ["a=1"]],
  ['{"kvs":[{"key":"YQ==","value":"MQ=="}]}', {}, "--from etcd", { format: "etcd" }, ["a=1"]],
  [AMBIGUOUS_REDIS, { format: "redis" }, "--from object", { format: "object" }, ["key=a", "type=string", "value=1"]],
  [AMBIGUOUS_REDIS, { format: "redis" }, "--from redis-dump", { format: "redis-dump" }, ["a=1"]],
])("IF2: %j with %j is refused, and %s settles it", async (text, options, flag, settling, pairs) => {
  expect((await read(text, options)).items).toEqual([expect.stringContaining(flag)]);
  expect((await read(text, { ...options, ...settling })).items).toEqual(pairs);
});

test.each<[string, SourceOptions, readonly string[]]>([
  ['"name, first",key,value\nx,a,1\n', {}, ["a=1"]],
  ['"two\r\nlines",key,value\r\nx,a,1\r\n', {}, ["a=1"]],
  ['A 5" title\nkey,value\na,1\n', {}, ["a=1"]],
  ['key,value\ra,"1\r2"\r', {}, ["a=1\r2"]],
  ['a,"b;c"\nd,"e;f"\n', NUMBERED, ["a=b;c", "d=e;f"]],
  ['"a,b";c\n', NUMBERED, ["a,b=c"]],
  ["a,b;c\nd,e\n", NUMBERED, ["a=b;c", "d=e"]],
  ["sep=;\na,b;c\n", NUMBERED, ["a,b=c"]],
  ["REDIS_URL,a\n", NUMBERED, ["REDIS_URL=a"]],
  ['{"key":"k","type":"t","value":"v","other":"o"}', { format: "redis" }, ["key=k", "type=t", "value=v", "other=o"]],
  ['{"a":[12345678901234567890,1.0]}', { format: "object", otherTypes: "json" }, ["a=[12345678901234567890,1.0]"]],
  ['{"kvs":[{"key":"YQ==","mod_revision":1},{"key":"Yg==","mod_revision":1,"value":"MQ=="}]}', {}, ["a=", "b=1"]],
  ['{"header":{"revision":2},"kvs":[{"key":"YQ==","value":"MQ=="}],"count":1}', {}, ["a=1"]],
  [`${ETCD}\n${ETCD}\n`, {}, [...PAIRS, ...PAIRS]],
  ['[{"key":"folder/","flags":0,"value":""}]', {}, ["folder/="]],
])("%j with %j has one reading", async (text, options, pairs) => {
  for (const size of [1, 65_536]) expect((await read(text, options, size)).items).toEqual(pairs);
});

test.each([1, 65_536])("escapes end no string and a wrong one hides no later record, in chunks of %d", async (size) => {
  const records = [String.raw`"a\\","value":"\"}\u6728"`, String.raw`"b","value":"C:\dir"`, '"c","value":"1"'];
  const { items } = await read(`[${records.map((record) => `{"key":${record}}`).join(",\n")}]`, {}, size);
  expect(items).toEqual(['a\\="}木', expect.stringMatching(/^2: .*JSON/), "c=1"]);
});

test("only the list kvs of a dump of etcd has keys", async () => {
  const text = '{"header":{"cluster_id":1},"responses":[{"key":"YQ==","value":"MQ=="}]}';
  expect((await read(text)).items).toEqual([expect.stringContaining('"responses"')]);
});

test.each(['{"key":"a","value":}\n', '[{"key":"a","flags":0,"value":x}]', 'key,value\na,b"c\n', 'key,value\n"a"b,c'])(
  "the reason why %j is refused is in our own words",
  async (text) => {
    const { items } = await read(text);
    expect(items).toHaveLength(1);
    expect(items[0]).not.toMatch(/Unexpected|token|Buffer|Invalid|position/);
  },
);
