import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { freeBytes } from "@aspenjs/runtime/internal";
import { FrameBuffer } from "./frame-buffer.ts";
import { FrameDecoder } from "./frame-decoder.ts";
import { FRAME_KINDS } from "./frame-kind.ts";

test("no frame is lost when a slow link frees each slab that it may", () => {
  const [random, buffer] = [new SeededRandom(1), new FrameBuffer()];
  const [written, received]: [string[], string[]] = [[], []];
  const decoder = new FrameDecoder(
    1_048_576,
    (_kind, id, body) => void received.push(`${id} ${body.length} ${body.at(-1)}`),
  );
  const unsent: { bytes: Uint8Array; mayFree: boolean }[] = [];
  let freedCount = 0;
  const take = (): void => {
    const bytes = buffer.take();
    if (bytes !== undefined) unsent.push({ bytes, mayFree: buffer.isLastOfSlab(bytes) });
  };
  const send = (): void => {
    for (const { bytes, mayFree } of unsent.splice(0)) {
      expect(decoder.push(bytes)).toBeUndefined();
      if (mayFree) freeBytes(new Uint8Array(bytes.buffer));
      freedCount += Number(mayFree);
    }
  };
  for (let id = 1; id <= 1_000; id += 1) {
    const body = new Uint8Array(random.pick([1, 300, 35_000, 65_536])).fill(id);
    if (random.below(4) === 0) buffer.expect(random.pick([1_000, 40_000, 200_000]));
    buffer.writeFrame(FRAME_KINDS.response, id, body);
    written.push(`${id} ${body.length} ${body.at(-1)}`);
    if (random.below(3) === 0) take();
    if (random.below(8) === 0) send();
  }
  while (buffer.byteLength > 0) take();
  send();
  expect(received).toEqual(written);
  expect(freedCount).toBeGreaterThan(20);
});

test("an expected long write has a slab of its own, and follows the frames before it", () => {
  const buffer = new FrameBuffer();
  const shortBytes = buffer.writeFrame(FRAME_KINDS.credit, 1);
  buffer.expect(200_000);
  const longBytes = buffer.writeFrame(FRAME_KINDS.chunk, 1, new Uint8Array(65_536));
  const bytes = buffer.take() ?? new Uint8Array(0);
  expect([bytes.byteLength, bytes[1]]).toEqual([shortBytes + longBytes, FRAME_KINDS.credit]);
  expect(buffer.isLastOfSlab(bytes)).toBe(true);
});
