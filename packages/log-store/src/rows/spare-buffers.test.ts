import { expect, test } from "vitest";
import { SpareBuffers } from "./spare-buffers.ts";

test("a buffer has one user at a time, and is used again if it is large enough", () => {
  const buffers = new SpareBuffers();
  const [small, large] = [buffers.take(100), buffers.take(5_000)];
  buffers.giveBack(large);
  buffers.giveBack(small);
  expect(buffers.take(120)).toBe(small);
  expect(buffers.take(120)).toBe(large);
  expect([small, large].includes(buffers.take(120))).toBe(false);
  buffers.giveBack(small);
  expect(buffers.take(129).byteLength).toBe(256);
});

test("at most four buffers of at most 1 MiB stay", () => {
  const buffers = new SpareBuffers();
  const sizes = [1, 2, 1_024, 1_025, 1_048_576, 1_048_577];
  const taken = sizes.map((size) => buffers.take(size));
  expect(taken.map(({ byteLength }) => byteLength)).toEqual([1, 2, 1_024, 2_048, 1_048_576, 1_048_577]);
  for (const buffer of taken.toReversed()) buffers.giveBack(buffer);
  expect(sizes.map(() => taken.indexOf(buffers.take(1)))).toEqual([1, 2, 3, 4, -1, -1]);
});
