import { PassThrough, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { StreamWriter } from "./stream-writer.ts";

test("messages that nobody reads take bounded memory, and the lost ones are counted", async () => {
  const stream = new PassThrough();
  const writer = new StreamWriter(stream);
  const line = `${"x".repeat(1_023)}\n`;
  for (let count = 0; count < 3_000; count += 1) void writer.writeOrCount(line, () => {});
  expect(stream.writableLength).toBeLessThanOrEqual(limits.messagesWaitingBytesMax);
  const read = text(stream);
  await writer.flush();
  stream.end();
  const lines = (await read).trimEnd().split("\n");
  expect(lines.at(-1)).toBe(`aspen: messages that were lost because the reader is too slow: ${3_001 - lines.length}`);
});

test("the caller may change its bytes once they are written, even if the stream is slow", async () => {
  const seen: number[] = [];
  const stream = new Writable({
    write: (chunk: Buffer, _encoding, done) =>
      void setImmediate(() => {
        seen.push(...chunk);
        done();
      }),
  });
  const writer = new StreamWriter(stream);
  const bytes = Uint8Array.of(1, 2);
  await writer.write(bytes, () => {});
  bytes.fill(0);
  await writer.flush();
  expect(seen).toEqual([1, 2]);
});
