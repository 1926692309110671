import { UsageError } from "@aspenjs/operator/internal";
import { expect, test } from "vitest";
import { fileText } from "./export-result.ts";

const table = {
  columns: ["key", "size"],
  rows: [
    ['a "b", c', 1n],
    [null, new Uint8Array([1])],
  ],
} as const;

test.each([
  ["result.csv", 'key,size\r\n"a ""b"", c",1\r\n,AQ==\r\n'],
  ["result.jsonl", '{"key":"a \\"b\\", c","size":"1"}\n{"key":null,"size":{"base64":"AQ=="}}\n'],
])("the end of the name tells the format: %s", (path, text) => {
  expect(fileText(table, path)).toBe(text);
});

test("JSON is one array, and other names are refused", () => {
  expect(JSON.parse(fileText(table, "a.json"))).toHaveLength(2);
  expect(() => fileText(table, "a.txt")).toThrow(UsageError);
});

test("JSON keeps columns with the same name, and infinite numbers", () => {
  const result = { columns: ["key", "key", "ratio"], rows: [["a", "b", -Infinity]] };
  expect(JSON.parse(fileText(result, "a.json"))).toEqual([{ key: "a", "key:1": "b", ratio: "-Infinity" }]);
});

test.each([
  ["=1+1", "'=1+1"],
  [" +1", "' +1"],
  ["-1-1", "'-1-1"],
  ["@SUM(A1)", "'@SUM(A1)"],
  ["\t=1", `"'\t=1"`],
  ["＝1", "'＝1"],
  ["a;=1", '"a;=1"'],
  ["-1.5", "-1.5"],
])("%j is no formula in a table, also as the name of a column, and is unchanged in JSON", (text, cell) => {
  const result = { columns: [text], rows: [[text]] };
  expect(fileText(result, "a.csv")).toBe(`${cell}\r\n${cell}\r\n`);
  expect(JSON.parse(fileText(result, "a.jsonl"))).toEqual({ [text]: text });
});

test("numbers stay numbers, and base64 is not a formula", () => {
  const result = { columns: ["a", "b", "c"], rows: [[-5n, -1e-7, new Uint8Array([0xf8])]] };
  expect(fileText(result, "a.csv")).toBe("a,b,c\r\n-5,-1e-7,'+A==\r\n");
});
