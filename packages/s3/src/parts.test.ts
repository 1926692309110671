import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { partsOf } from "./parts.ts";

async function* chunksOf(bytes: Buffer, chunkBytes: number) {
  for (let offset = 0; offset < bytes.length; offset += chunkBytes) yield bytes.subarray(offset, offset + chunkBytes);
  yield new Uint8Array();
}

test.for([[0], [1], [4097], [5000], [5000, 1], [5000, 5000, 5000]])(
  "cuts equal parts in one buffer: %#",
  async (lengths) => {
    const content = randomBytes(lengths.reduce((sum, length) => sum + length));
    for (const chunkBytes of [7, 5000, 20_000]) {
      const parts = await Array.fromAsync(partsOf(chunksOf(content, chunkBytes), 5000, 3), (part) => ({
        ...part,
        copy: part.bytes.slice(),
      }));
      expect(parts.map(({ number, copy, isLast }) => [number, copy.length, isLast])).toEqual(
        lengths.map((length, index) => [index + 1, length, index === lengths.length - 1]),
      );
      expect(Buffer.concat(parts.map(({ copy }) => copy)).equals(content)).toBe(true);
      expect(new Set(parts.map(({ bytes }) => bytes.buffer)).size).toBe(1);
    }
  },
);

test("refuses one byte more than the parts can hold", async () => {
  const cutting = Array.fromAsync(partsOf(chunksOf(randomBytes(31), 7), 10, 3));
  await expect(cutting).rejects.toMatchObject({ code: "disk_full", message: expect.stringContaining("3 parts") });
});
