import { compareKeys, type ScanQuery } from "@aspenjs/kv";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { scanBounds } from "./key-bounds.ts";

const nastyCharacter = fc.constantFrom(
  "\u0000",
  "\u0001",
  "a",
  "\ud7ff",
  "\ue000",
  "\uFFFF",
  "\u{10000}",
  "\u{10FFFF}",
);
const text = fc.oneof(
  fc.array(nastyCharacter, { maxLength: 4 }).map((characters) => characters.join("")),
  fc.string({ unit: "binary", maxLength: 6 }),
);

describe("scanBounds", () => {
  const query = (options: Partial<ScanQuery>): ScanQuery => ({
    range: { kind: "prefix", prefix: "" },
    limit: 1,
    reverse: false,
    keysOnly: false,
    after: undefined,
    ...options,
  });

  test("include exactly the user keys of the range that come after `after` in the direction of the scan", async () => {
    const range = fc.oneof(
      text.map((prefix) => ({ kind: "prefix" as const, prefix })),
      fc.tuple(text, text).map(([start, end]) => ({ kind: "range" as const, start, end })),
    );
    const after = fc.option(text, { nil: undefined });
    await fc.assert(
      fc.property(range, after, fc.boolean(), text, (scanned, behind, reverse, key) => {
        if (key === "") return;
        const bounds = scanBounds(query({ range: scanned, after: behind, reverse }));
        const isInBounds =
          bounds !== undefined &&
          compareKeys(key, bounds.lower) >= 0 &&
          (bounds.upper === undefined || compareKeys(key, bounds.upper) < 0);
        const isInRange =
          scanned.kind === "prefix"
            ? key.startsWith(scanned.prefix)
            : compareKeys(key, scanned.start) >= 0 && compareKeys(key, scanned.end) < 0;
        const isAhead = behind === undefined || (reverse ? compareKeys(key, behind) < 0 : compareKeys(key, behind) > 0);
        expect(isInBounds).toBe(isInRange && isAhead && !key.startsWith("\u0000"));
      }),
      { numRuns: 1_000 },
    );
  });

  test("a limit out of bounds and a text with an unpaired surrogate fail an assertion", () => {
    for (const limit of [-1, 1.5, 10_001, Number.NaN]) expect(() => scanBounds(query({ limit }))).toThrow("limit");
    expect(() => scanBounds(query({ after: "\ud800" }))).toThrow("surrogate");
    expect(() => scanBounds(query({ range: { kind: "prefix", prefix: "\udc00" } }))).toThrow("surrogate");
  });
});
