import { expect, test } from "vitest";
import { openMemory } from "../src/index.ts";

test("a scan of bytes gives each value memory of its own, and one of text or JSON reads the same values", async () => {
  await using aspen = await openMemory();
  const texts = ['"ä"', JSON.stringify("b".repeat(300))];
  for (const [index, text] of texts.entries()) await aspen.put(`k/${index}`, text);
  const buffers = (await aspen.bytes().scan("k/")).map(({ value }) => Buffer.from(value.buffer).toString());
  expect(buffers).toEqual(texts);
  expect((await aspen.scan("k/")).map(({ value }) => value)).toEqual(texts);
  expect((await aspen.namespace("k").json().scan()).map(({ value }) => JSON.stringify(value))).toEqual(texts);
});
