import { compareKeys, limits, type KeyRange } from "@aspenjs/kv";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { describe, expect, test } from "vitest";
import { checkVisibleKeys } from "../../../test/models/visible-keys-model.ts";
import { VisibleKeys } from "./visible-keys.ts";

describe("visible keys", () => {
  test("are those with one of the prefixes, and all of them stay in a range that is narrowed", async () => {
    await checkVisibleKeys({ seed: 1, numRuns: 1_000 });
  });

  test.each<[readonly string[], KeyRange, KeyRange | undefined]>([
    [["a/"], { kind: "prefix", prefix: "a/b" }, { kind: "prefix", prefix: "a/b" }],
    [["a/"], { kind: "prefix", prefix: "" }, { kind: "prefix", prefix: "a/" }],
    [["a/"], { kind: "prefix", prefix: "b" }, undefined],
    [["a/"], { kind: "range", start: "a", end: "z" }, { kind: "prefix", prefix: "a/" }],
    [["a/"], { kind: "range", start: "a/m", end: "zebra" }, { kind: "range", start: "a/m", end: "a0" }],
    [["a/"], { kind: "range", start: "aardvark", end: "a/m" }, undefined],
    [["a/"], { kind: "range", start: "Aardvark", end: "a/m" }, { kind: "range", start: "a/", end: "a/m" }],
    [["c", "a/"], { kind: "prefix", prefix: "" }, { kind: "range", start: "a/", end: "d" }],
    [["c", "a/"], { kind: "range", start: "a/x", end: "cc" }, { kind: "range", start: "a/x", end: "cc" }],
    [["a", "ab"], { kind: "prefix", prefix: "" }, { kind: "prefix", prefix: "a" }],
    [[], { kind: "range", start: "\u0000x", end: "b" }, { kind: "range", start: "\u0001", end: "b" }],
    [[], { kind: "range", start: "\u0000x", end: "\u0000y" }, undefined],
    [[], { kind: "prefix", prefix: "" }, { kind: "prefix", prefix: "" }],
  ])("with the prefixes %j, narrow %j to %j", (keyPrefixes, whole, narrowed) => {
    expect(new VisibleKeys(keyPrefixes).narrow(whole)).toEqual(narrowed);
  });

  test("up to the last possible one have a valid upper bound", () => {
    const top = "\u{10FFFF}";
    const narrowed = new VisibleKeys([top]).narrow({ kind: "range", start: `${top}a`, end: top.repeat(500) });
    expect(narrowed).toMatchObject({ kind: "range", start: `${top}a` });
    const end = narrowed?.kind === "range" ? narrowed.end : "";
    expect(compareKeys(top.repeat(limits.keyBytesMax / 4), end)).toBeLessThan(0);
    expect(utf8ByteLength(end)).toBeLessThanOrEqual(limits.rangeBoundBytesMax);
  });
});
