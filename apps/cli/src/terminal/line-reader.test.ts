import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { collected, textBytes } from "../../test/memory-host.ts";
import { readLines, untilAborted } from "./line-reader.ts";

async function* chunked(bytes: Uint8Array, sizes: readonly number[]): AsyncGenerator<Uint8Array> {
  let start = 0;
  for (const size of sizes) {
    yield bytes.subarray(start, start + size);
    start += size;
  }
  yield bytes.subarray(start);
}

async function linesOf(text: string, sizes: readonly number[] = [], lineBytesMax = 1_000) {
  const lines = await collected(readLines(chunked(textBytes(text), sizes), lineBytesMax));
  return lines.map((line) =>
    line.kind === "line"
      ? { number: line.number, text: Buffer.from(line.bytes).toString(), endOffset: line.endOffset }
      : { number: line.number, text: "(overlong)" },
  );
}

test("the chunks of the source do not affect the lines", async () => {
  const texts = fc
    .array(fc.string({ unit: fc.constantFrom("a", "é", "\n", "\r"), maxLength: 8 }))
    .map((parts) => parts.join("\n"));
  const sizes = fc.array(fc.nat({ max: 5 }), { maxLength: 20 });
  await fc.assert(
    fc.property(texts, sizes, async (text, cuts) => {
      const parts = text.split("\n");
      const expected = parts.at(-1) === "" ? parts.slice(0, -1) : parts;
      const lines = await linesOf(text, cuts);
      expect(lines.map((line) => line.text)).toEqual(expected);
      expect(lines.map((line) => line.number)).toEqual(expected.map((_, position) => position + 1));
      expect(lines.at(-1)?.endOffset ?? 0).toBe(textBytes(text).byteLength);
    }),
  );
});

test("an overlong line ends the sequence, however it is split into chunks", async () => {
  for (const sizes of [[], [2], [3, 3], [1, 1, 1, 1, 1, 1, 1, 1]]) {
    expect(await linesOf("ab\nabcdef\nx\n", sizes, 5)).toEqual([
      { number: 1, text: "ab", endOffset: 3 },
      { number: 2, text: "(overlong)" },
    ]);
  }
  expect(await linesOf("abcdef", [], 5)).toEqual([{ number: 1, text: "(overlong)" }]);
});

test("an abort ends the sequence while the next item is pending", async () => {
  const aborting = new AbortController();
  async function* endless(): AsyncGenerator<number> {
    yield 1;
    await new Promise(() => {});
  }
  const seen: number[] = [];
  for await (const item of untilAborted(endless(), aborting.signal)) {
    seen.push(item);
    aborting.abort();
  }
  expect(seen).toEqual([1]);
});

test("a long stream does not stay in memory while it is read", async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  const read: WeakRef<object>[] = [];
  async function* items() {
    for (let count = 0; count < 20; count += 1) {
      const item = { count };
      read.push(new WeakRef(item));
      yield item;
    }
  }
  for await (const { count } of untilAborted(items(), new AbortController().signal)) {
    if (count < 19) continue;
    await new Promise((resolve) => setImmediate(resolve));
    collectGarbage();
    expect(read.slice(0, 15).filter((reference) => reference.deref() !== undefined)).toEqual([]);
  }
  expect(read).toHaveLength(20);
});
