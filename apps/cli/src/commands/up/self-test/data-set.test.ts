import { compareKeys } from "@aspenjs/kv";
import { decodeText } from "@aspenjs/operator/internal";
import { expect, test } from "vitest";
import { textBytes } from "../../../../test/memory-host.ts";
import { countDifferences, readMimeTypes } from "./data-set.ts";

test("the data set has more than 2,000 pairs, sorted by key", async () => {
  const pairs = await readMimeTypes();
  expect(pairs.length).toBeGreaterThan(2_000);
  const keys = pairs.map(({ key }) => key);
  expect(keys).toEqual(keys.toSorted(compareKeys));
  const html = pairs.find(({ key }) => key === "text/html");
  expect(JSON.parse(decodeText(html?.value ?? new Uint8Array()) ?? "")).toMatchObject({
    extensions: ["html", "htm", "shtml"],
  });
});

test("missing keys, wrong values and additional keys are differences", () => {
  const pairs = [
    { key: "a", value: textBytes("1") },
    { key: "b", value: textBytes("2") },
  ];
  const found = (entries: Readonly<Record<string, string>>) =>
    new Map(Object.entries(entries).map(([key, value]) => [key, textBytes(value)]));
  expect(countDifferences(pairs, found({ a: "1", b: "2" }))).toBe(0);
  expect(countDifferences(pairs, found({ a: "1" }))).toBe(1);
  expect(countDifferences(pairs, found({ a: "1", b: "3" }))).toBe(1);
  expect(countDifferences(pairs, found({ a: "1", b: "2", c: "3" }))).toBe(1);
  expect(countDifferences(pairs, new Map())).toBe(2);
});
