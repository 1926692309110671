import type { ValueSource } from "@aspenjs/kv";
import type { RepeatableSource } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { UploadSource } from "./upload-source.ts";

const MIB = 1_048_576;
const BYTES = new SeededRandom(1).bytes(20 * MIB + 5);

/** A source that uses one piece of memory for everything that it yields. */
async function* pieces(start = 0): AsyncGenerator<Uint8Array, undefined> {
  const piece = new Uint8Array(300_000);
  for (let offset = start; offset < BYTES.byteLength; offset += piece.byteLength) {
    const part = BYTES.subarray(offset, offset + piece.byteLength);
    piece.set(part);
    yield piece.subarray(0, part.byteLength);
  }
}

/** Whether the source gives the right bytes from here to `end`. */
async function isRight(source: UploadSource, start: number, end = BYTES.byteLength): Promise<boolean> {
  let position = start;
  while (position < end) {
    const piece = await source.read(position);
    if (piece === undefined) return false;
    if (Buffer.compare(piece, BYTES.subarray(position, position + piece.byteLength)) !== 0) return false;
    position += piece.byteLength;
  }
  return end < BYTES.byteLength || (await source.read(position)) === undefined;
}

test("an upload from bytes or a repeatable source can restart at any offset, any number of times", async () => {
  const repeatable: RepeatableSource = { readFrom: pieces, [Symbol.asyncIterator]: () => pieces() };
  for (const given of [BYTES, repeatable] satisfies ValueSource[]) {
    const source = new UploadSource(given);
    expect(await isRight(source, 0, 18 * MIB)).toBe(true);
    expect(source.has(0)).toBe(true);
    expect(await isRight(source, 7)).toBe(true);
    expect(await isRight(source, 19 * MIB)).toBe(true);
  }
});

test("an upload from a stream can restart only within the last bytes that are kept", async () => {
  const source = new UploadSource(pieces());
  expect(await isRight(source, 0, 10 * MIB)).toBe(true);
  expect(await isRight(source, 0, 18 * MIB)).toBe(true);
  expect([0, MIB, 4 * MIB, 18 * MIB].map((offset) => source.has(offset))).toEqual([false, false, true, true]);
  expect(await isRight(source, 4 * MIB)).toBe(true);
});

test("a source that has thrown is not mistaken for a source that has ended", async () => {
  const source = new UploadSource(
    (async function* () {
      yield BYTES.subarray(0, 10);
      await Promise.resolve();
      throw new Error("the disk was removed");
    })(),
  );
  await source.read(0);
  await expect(source.read(10)).rejects.toThrow("the disk was removed");
  await expect(source.read(10)).rejects.toThrow("the disk was removed");
});
