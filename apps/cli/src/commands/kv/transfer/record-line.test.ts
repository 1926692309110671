import { limits } from "@aspenjs/kv";
import { assertUserKey } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { anyKey, anyText } from "../../../../test/any-text.ts";
import { textBytes } from "../../../../test/memory-host.ts";
import { formatRecord, parseRecord } from "./record-line.ts";

const values = fc.oneof(
  fc.uint8Array({ maxLength: 200 }),
  anyText({ maxLength: 60 }).map(textBytes),
  fc.constant(Uint8Array.of(0xef, 0xbb, 0xbf, 0x61)),
);

const LONG_KEY = "k".repeat(limits.keyBytesMax + 1);

/** The message of the API for an invalid key. */
function keyError(key: string): string {
  try {
    assertUserKey(key);
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  throw new Error("the key is valid");
}

const parse = (text: string) => parseRecord(textBytes(text));
const reasonOf = (text: string) => {
  const outcome = parse(text);
  return outcome.kind === "bad" ? outcome.reason : "accepted";
};

test("IJ3: parsing a printed line returns the same pair", async () => {
  await fc.assert(
    fc.property(anyKey(60), values, (key, value) => {
      const outcome = parse(formatRecord({ key, value }));
      expect(outcome).toEqual({ kind: "pair", pair: { key, value: Uint8Array.from(value) } });
    }),
    { numRuns: 300 },
  );
});

test("IJ2: different lines with the same pair have one printed form", () => {
  const variants = [
    '{"key":"a","value":"é"}',
    ' { "value" : "\\u00e9", "key" : "\\u0061" } \r',
    `{"key":"a","valueBase64":"${Buffer.from("é").toString("base64")}"}`,
  ];
  for (const line of variants) {
    const outcome = parse(line);
    expect(outcome.kind === "pair" && formatRecord(outcome.pair)).toBe('{"key":"a","value":"é"}');
  }
});

test("a printed line has no character that affects a terminal", () => {
  const pair = { key: "a\u009b2J", value: Buffer.from("\u007f\u0085") };
  expect(formatRecord(pair)).toBe(String.raw`{"key":"a\u009b2J","value":"\u007f\u0085"}`);
});

test("empty lines are skipped, and escaped quotes end no text", () => {
  expect([parse(""), parse(" \r")]).toEqual([{ kind: "empty" }, { kind: "empty" }]);
  const value = String.raw`a\"b\\`;
  expect(parse(JSON.stringify({ key: '"', value }))).toMatchObject({ kind: "pair", pair: { key: '"' } });
});

test("IJ1: binary values are base64", () => {
  expect(formatRecord({ key: "k", value: Uint8Array.of(0xff, 0x00) })).toBe('{"key":"k","valueBase64":"/wA="}');
});

describe("IJ4: invalid lines are rejected with the reason", () => {
  test.each([
    ["nonsense", "the line is not valid JSON"],
    ['{"key":"a","value":"b"} x', "the line is not valid JSON"],
    ['["key","value"]', "the line is not a JSON object"],
    ['"key"', "the line is not a JSON object"],
    ["null", "the line is not a JSON object"],
    ['{"value":"b"}', '"key" must be a string'],
    ['{"key":1,"value":"b"}', '"key" must be a string'],
    ['{"key":"a"}', 'a line must have either "value" or "valueBase64"'],
    ['{"key":"a","value":"b","valueBase64":""}', 'a line must have either "value" or "valueBase64"'],
    ['{"key":"a","value":1}', '"value" must be a string'],
    ['{"key":"a","value":"\\ud800"}', '"value" has an unpaired surrogate'],
    ['{"key":"a","valueBase64":"_w=="}', '"valueBase64" must be base64 with padding'],
    ['{"key":"a","valueBase64":"/w"}', '"valueBase64" must be base64 with padding'],
    ['{"key":"a","val":"b"}', 'unknown field "val"'],
    ['{"key":"a","key":"b","value":"1"}', "a field occurs twice"],
    ['{"key":"a","value":"1\\\\","value":"\\"2"}', "a field occurs twice"],
    ['{"key":"","value":"b"}', keyError("")],
    ['{"key":"\\u0000a","value":"b"}', keyError("\u0000a")],
    [`{"key":"${LONG_KEY}","value":""}`, keyError(LONG_KEY)],
    [
      `{"key":"a","value":"${"v".repeat(limits.valueBytesMax + 1)}"}`,
      "the value has 1048577 bytes, more than the limit of 1048576",
    ],
  ])("%.60s", (line, reason) => {
    expect(reasonOf(line)).toContain(reason);
  });

  test("bytes that are not UTF-8", () => {
    const outcome = parseRecord(Uint8Array.of(0x7b, 0xff));
    expect(outcome.kind === "bad" && outcome.reason).toContain("the line is not valid UTF-8");
  });
});
