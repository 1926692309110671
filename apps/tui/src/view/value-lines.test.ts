import type { KeyValueEntry } from "@aspenjs/kv";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { indentedJson, valueLines } from "./value-lines.ts";

const appearance = { hasColour: false, isAscii: false };
const entryWith = (value: Uint8Array): KeyValueEntry => ({
  key: "a",
  value,
  createRevision: 1,
  modRevision: 1,
  version: 1,
});
const textEntry = (text: string) => entryWith(new TextEncoder().encode(text));

test("JSON is indented without any other change", async () => {
  expect(indentedJson('{"a":[1,{}],"big":12345678901234567890,"s":"x, {y}"}')).toBe(
    ["{", '  "a": [', "    1,", "    {}", "  ],", '  "big": 12345678901234567890,', '  "s": "x, {y}"', "}"].join("\n"),
  );
  await fc.assert(
    fc.property(fc.oneof(fc.array(fc.jsonValue()), fc.dictionary(fc.string(), fc.jsonValue())), (value) => {
      const json = JSON.stringify(value);
      expect(indentedJson(json)).toBe(JSON.stringify(JSON.parse(json), undefined, 2));
    }),
  );
});

test("a value is JSON, text or bytes, by what it is or as the user wants it", () => {
  const view = { form: "auto", columns: 40, appearance } as const;
  expect(valueLines(textEntry("[1]"), view)).toEqual(["[", "  1", "]"]);
  expect(valueLines(textEntry("a\tb\nc"), view)).toEqual(["a\\tb", "c"]);
  expect(valueLines(entryWith(new Uint8Array([0xff, 0x41])), view)).toEqual(["000000  ff 41        .A"]);
  expect(valueLines(textEntry("AB"), { ...view, form: "hex" })).toEqual(["000000  41 42        AB"]);
  expect(valueLines(textEntry("[1]"), { ...view, form: "text" })).toEqual(["[1]"]);
});

test("long lines are broken where they are full", () => {
  expect(valueLines(textEntry("木木木"), { form: "text", columns: 5, appearance })).toEqual(["木木", "木"]);
});
