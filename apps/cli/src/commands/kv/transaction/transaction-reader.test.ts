import { limits as apiLimits, type TransactionCommand } from "@aspenjs/kv";
import { UsageError } from "@aspenjs/operator/internal";
import { describe, expect, test } from "vitest";
import { textBytes } from "../../../../test/memory-host.ts";
import { transactionText } from "../../../../test/transaction-text.ts";
import { limits } from "../../../limits.ts";
import { TransactionReader } from "./transaction-reader.ts";

function read(text: string): TransactionCommand {
  const reader = new TransactionReader();
  for (const line of text.split("\n")) reader.line(textBytes(line));
  return reader.finish();
}

/** The error message, or "accepted". */
function errorOf(text: string): string {
  try {
    read(text);
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  return "accepted";
}

const compare = (line: string) => read(line).compares[0];
const operation = (line: string) => read(`\n${line}`).success[0];
const put = (words: string) => {
  const made = operation(`put ${words}`);
  if (made?.kind !== "set") throw new Error("expected a put");
  return [made.key, Buffer.from(made.value).toString("latin1")];
};

describe("comparisons", () => {
  test.each([
    ['value("a") = "text"', { target: "value", key: "a", operator: "=", value: textBytes("text") }],
    ["val(\"a\") != ''", { target: "value", key: "a", operator: "!=", value: textBytes("") }],
    ['mod("a") > "0"', { target: "modRevision", key: "a", operator: ">", number: 0 }],
    ['m("a") > 0', { target: "modRevision", key: "a", operator: ">", number: 0 }],
    ['modRevision("a") < 7', { target: "modRevision", key: "a", operator: "<", number: 7 }],
    ['create("a") = "0"', { target: "createRevision", key: "a", operator: "=", number: 0 }],
    ['c("a") = "0"', { target: "createRevision", key: "a", operator: "=", number: 0 }],
    ['createRevision("a") = "0"', { target: "createRevision", key: "a", operator: "=", number: 0 }],
    ['version("a") = "1"', { target: "version", key: "a", operator: "=", number: 1 }],
    ['ver("a") = "1"', { target: "version", key: "a", operator: "=", number: 1 }],
    ['lease("a") = "123"', { target: "lease", key: "a", operator: "=", number: 123 }],
    [' version ( "a" )="9007199254740991" \r', { target: "version", key: "a", operator: "=", number: 2 ** 53 - 1 }],
  ])("%s", (line, expected) => {
    expect(compare(line)).toEqual(expected);
  });
});

describe("operations", () => {
  const bound = { key: "a", value: textBytes("b") };
  test.each([
    ["put a b", { kind: "set", ...bound }],
    ["put a b --lease=12", { kind: "set", ...bound, leaseId: 12 }],
    ["put a b --keep-lifetime", { kind: "set", ...bound, keepLifetime: true }],
    ["put --lease 12 a b", { kind: "set", ...bound, leaseId: 12 }],
    ["put a --ttl=1.5s b --prev-kv", { kind: "set", ...bound, ttlMs: 1_500, returnPrevious: true }],
    ["put a b --prev", { kind: "set", ...bound, returnPrevious: true }],
    ["get a", { kind: "get", key: "a" }],
    ['get "" --prefix', { kind: "scan", range: { kind: "prefix", prefix: "" } }],
    ["get a --prefix --limit=5", { kind: "scan", range: { kind: "prefix", prefix: "a" }, limit: 5 }],
    [
      "get a b --keys-only --reverse",
      { kind: "scan", range: { kind: "range", start: "a", end: "b" }, keysOnly: true, reverse: true },
    ],
    ["get a --prefix --count-only", { kind: "scan", range: { kind: "prefix", prefix: "a" }, limit: 0 }],
    ["del a", { kind: "delete", key: "a" }],
    ["del a --prev-kv", { kind: "delete", key: "a", returnPrevious: true }],
    ["del a --prefix", { kind: "deleteRange", range: { kind: "prefix", prefix: "a" } }],
    [
      "del --all --prev-kv",
      { kind: "deleteRange", range: { kind: "prefix", prefix: "" }, all: true, returnPrevious: true },
    ],
    ["del a b", { kind: "deleteRange", range: { kind: "range", start: "a", end: "b" } }],
    ["del -- --prefix", { kind: "delete", key: "--prefix" }],
    ["get -", { kind: "get", key: "-" }],
  ])("%s", (line, expected) => {
    expect(operation(line)).toEqual(expected);
  });
});

describe("words", () => {
  test.each([
    [`a b`, "a", "b"],
    [`'a b' "c d"`, "a b", "c d"],
    [String.raw`a\ b c\"\\d`, "a b", String.raw`c"\d`],
    [`a'b'"c"d ''`, "abcd", ""],
    [String.raw`a 'no \n escape'`, "a", String.raw`no \n escape`],
    [String.raw`a "\a\b\t\n\v\f\r\"\\"`, "a", '\u0007\b\t\n\v\f\r"\\'],
    ['a "\\$\\`"', "a", "$`"],
    [String.raw`a "\xff\x00\101"`, "a", "\u00ff\u0000A"],
    [String.raw`"\xc3\xa9\u00e9\U000000e9" b`, "ééé", "b"],
    [`a\t\t b\r`, "a", "b"],
  ])("%s", (words, key, value) => {
    expect(put(words)).toEqual([key, value]);
  });
});

describe("sections", () => {
  test("a transaction has comparisons, success operations and failure operations", () => {
    const text = 'version("a") = 0\nversion("b") = 0\n\nput a 1\nput b 1\n\nget a\n';
    expect(read(text)).toEqual({
      kind: "transaction",
      compares: ["a", "b"].map((key) => ({ target: "version", key, operator: "=", number: 0 })),
      success: ["a", "b"].map((key) => ({ kind: "set", key, value: textBytes("1") })),
      failure: [{ kind: "get", key: "a" }],
    });
  });

  test("sections may be empty, and the end of the text ends the last one", () => {
    const expected = { kind: "transaction", compares: [], success: [], failure: [{ kind: "get", key: "a" }] };
    for (const text of ["\n\nget a", "\n\nget a\n", "\n\nget a\n\n", "\n \t\nget a\r\n\r\n\n"]) {
      expect(read(text)).toEqual(expected);
    }
    expect(read('version("a") = 0')).toMatchObject({ success: [], failure: [] });
  });

  test("formatting and parsing a transaction returns the same one", () => {
    const text = 'lease("é") != 3\n\nput "\\xff" "\\xff"\n'.replace('put "\\xff"', "put k");
    const command = read(text);
    expect(read(transactionText(command))).toEqual(command);
  });
});

describe("IT2: an error names its position and what was expected", () => {
  test.each([
    ['value("a") == "b"', 'line 1, column 12: expected one of = != < >, found == "b"'],
    ['value("a") >= "b"', 'line 1, column 12: expected one of = != < >, found >= "b"'],
    ['value("a" = "b"', 'line 1, column 11: expected ")", found = "b"'],
    ['value "a"', 'line 1, column 7: expected "(", found "a"'],
    ["value(a) = 'b'", "line 1, column 7: expected a quoted key such as \"a\", found a) = 'b'"],
    ['value("a") = b', 'line 1, column 14: expected a quoted value such as "text", found b'],
    ['value("a") =', 'line 1, column 13: expected a quoted value such as "text", found the end of the line'],
    ['mod("a") = "x"', 'line 1, column 12: expected an integer from 0 to 2^53 - 1, found "x"'],
    ['mod("a") = -1', "line 1, column 12: expected an integer from 0 to 2^53 - 1, found -1"],
    [
      'mod("a") = 9007199254740992',
      "line 1, column 12: expected an integer from 0 to 2^53 - 1, found 9007199254740992",
    ],
    ['value("a") = "b" "c"', 'line 1, column 18: expected the end of the line, found "c"'],
    [
      "age(1)",
      'line 1, column 1: expected a comparison of value, version, create, mod or lease, such as version("key") = "0", ' +
        "found age(1)",
    ],
    [
      "put a 1",
      'line 1, column 1: expected a comparison of value, version, create, mod or lease, such as version("key") = "0" ' +
        "(operations follow an empty line), found put a 1",
    ],
    [
      'value("é") = "\\q"',
      String.raw`line 1, column 15: expected an escape such as \n, \t, \", \\, \x1f, \u00e9 or \U0001f600, found \q"`,
    ],
    ["\nset a 1", "line 2, column 1: expected put, get or del, found set a 1"],
    ["\nput a", "line 2, column 6: expected a value, found the end of the line"],
    ["\nput", "line 2, column 4: expected a key, found the end of the line"],
    ["\nput a b c", "line 2, column 9: expected the end of the line, found c"],
    [
      "\nget a --rev=3",
      "line 2, column 7: expected one of the flags --prefix, --limit, --keys-only, --count-only, --reverse, or -- " +
        "before an argument that starts with a dash, found --rev=3",
    ],
    [
      "\nput a -5",
      "line 2, column 7: expected one of the flags --lease, --ttl, --keep-lifetime, --prev-kv, --prev, or -- before an argument that " +
        "starts with a dash, found -5",
    ],
    ["\nput a b --lease", "line 2, column 16: expected a value for --lease, found the end of the line"],
    ["\nput a b --lease=x", 'line 2, column 9: "x" is not a lease ID; use an integer from 1 to 2^53 - 1'],
    [
      "\nput a b --ttl=10x",
      'line 2, column 9: "10x" is not a duration; use a number with a unit, such as 500ms, 10s, 5m, 24h or 7d',
    ],
    ["\nput a b --ttl=1ms", "line 2, column 9: a time to live must be from 100ms to 3660d"],
    ["\nput a b --keep-lifetime --ttl=1s", "line 2, column 9: --keep-lifetime excludes --lease and --ttl"],
    ["\nput a b --ttl=1s --lease=1", "line 2, column 18: --lease and --ttl exclude each other"],
    ["\ndel a --prefix --prefix", "line 2, column 16: duplicate flag --prefix"],
    ['\ndel "" --prefix', "line 2, column 5: an empty prefix matches every key; use del --all to delete all keys"],
    [
      '\ndel "" ~',
      "line 2, column 5: an empty start is before every key; name the first key, or use del --all to delete all keys",
    ],
    ["\ndel a --all", "line 2, column 7: --all excludes a key and --prefix"],
    ["\ndel a --prefix=yes", "line 2, column 7: --prefix does not take a value"],
    ["\ndel a b --prefix", "line 2, column 7: --prefix and the end of a range exclude each other"],
    ["\nget a --limit=3", "line 2, column 7: --limit requires --prefix or the end of a range"],
    ["\nget a --prefix --limit=0", 'line 2, column 16: "0" is not an integer from 1 to 10000'],
    ["\nget a --prefix --limit=1 --count-only", "line 2, column 26: --limit and --count-only exclude each other"],
    ['\nput "a b', String.raw`line 2, column 5: unterminated quote; write a line feed as \n within double quotes`],
    ["\nput é 'b", String.raw`line 2, column 7: unterminated quote; write a line feed as \n within double quotes`],
    ["\nput a b\\", "line 2, column 8: the line ends after a backslash; put a literal backslash in single quotes"],
    ['\nget "\\xff"', "line 2, column 5: a key must be valid UTF-8"],
    ['\nget ""', expect.stringMatching(/^line 2, column 5: /)],
    ['\nget "\\x00a"', expect.stringMatching(/^line 2, column 5: /)],
    [`\nget ${"k".repeat(1_025)}`, expect.stringMatching(/^line 2, column 5: /)],
    [`\nput a ${"v".repeat(1_048_577)}`, "line 2, column 7: the word exceeds the limit of 1048576 bytes"],
    [
      "\nput a 1\nget a\ndel a",
      "line 4: this key is already changed by an earlier operation; a branch can change each key once",
    ],
    [
      "\n\nput ab 1\nput a 1\ndel a --prefix",
      "line 5: this key is already changed by an earlier operation; a branch can change each key once",
    ],
    ["\n\n\n\nput a 1", "line 5: unexpected text after the transaction, which ended at the third empty line"],
    ["", "the transaction has no comparisons and no operations"],
  ])("%s", (text, message) => {
    expect(errorOf(text)).toEqual(message);
  });

  test("a line that is not UTF-8 is rejected", () => {
    const reader = new TransactionReader();
    reader.line(textBytes(""));
    expect(() => reader.line(Uint8Array.of(0x67, 0xff))).toThrow(
      String.raw`line 2: the line is not valid UTF-8; write other bytes as escapes such as "\xff"`,
    );
  });
});

test("IT1, IT4: a transaction may reach the limits of a command, and not exceed them", () => {
  const gets = (count: number) => `\n${"get a\n".repeat(count)}`;
  expect(read(gets(apiLimits.transactionItemsMax)).success).toHaveLength(apiLimits.transactionItemsMax);
  expect(errorOf(gets(apiLimits.transactionItemsMax + 1))).toBe(
    "line 1002: the transaction exceeds the limit of 1000 comparisons and operations",
  );
  expect(errorOf(`\nget a${"\n".repeat(limits.transactionLinesMax)}`)).toBe(
    "the transaction exceeds the limit of 2000 lines",
  );
  const line = `put k 'a' ${" ".repeat(1_000_000)}\n`;
  expect(errorOf(`\n${line.repeat(9)}`)).toBe("the transaction exceeds the limit of 8388608 bytes");
  const value = "v".repeat(apiLimits.valueBytesMax - 20);
  const puts = Array.from({ length: 8 }, (_, position) => `put ${position} ${value}`).join("\n");
  expect(read(`\n${puts}`).success).toHaveLength(8);
});
