import { ByteCursor, VARINT_MAX, varintByteLength, writeVarint } from "@aspenjs/codec/internal";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { frame } from "../testing/frames.ts";
import { FrameBuffer } from "./frame-buffer.ts";
import { FrameDecoder } from "./frame-decoder.ts";
import { FRAME_KINDS, FRAME_KIND_MAX, isFrameKind } from "./frame-kind.ts";

const FRAME_BYTES_MAX = 2_000;

interface Seen {
  readonly kind: number;
  readonly id: number;
  readonly body: number[];
}

function collect(frameBytesMax = FRAME_BYTES_MAX): { decoder: FrameDecoder; seen: Seen[] } {
  const seen: Seen[] = [];
  const decoder = new FrameDecoder(frameBytesMax, (kind, id, body) => {
    seen.push({ kind, id, body: [...body] });
    return undefined;
  });
  return { decoder, seen };
}

const anyFrame = fc.record({
  kind: fc.integer({ min: 1, max: FRAME_KIND_MAX }),
  id: fc.oneof(fc.nat(300), fc.integer({ min: 0, max: VARINT_MAX })),
  body: fc.uint8Array({ maxLength: 600 }),
});

function encode(frames: readonly { kind: number; id: number; body: Uint8Array }[]): Uint8Array {
  const buffer = new FrameBuffer();
  for (const { kind, id, body } of frames) if (isFrameKind(kind)) buffer.writeFrame(kind, id, body);
  return buffer.take() ?? new Uint8Array(0);
}

describe("varints", () => {
  test("every integer up to 2^49 - 1 is decoded, and has the length that `varintByteLength` returns", async () => {
    const cursor = new ByteCursor();
    await fc.assert(
      fc.property(fc.oneof(fc.nat(), fc.integer({ min: 0, max: VARINT_MAX })), (value) => {
        const bytes = new Uint8Array(8);
        const end = writeVarint(bytes, 0, value);
        cursor.reset(bytes, 0, end);
        expect([end, cursor.varint(), cursor.offset]).toEqual([varintByteLength(value), value, end]);
      }),
    );
  });
});

describe("the frame decoder", () => {
  test("decodes the same frames from bytes in any pieces", async () => {
    await fc.assert(
      fc.property(fc.array(anyFrame, { maxLength: 12 }), fc.array(fc.nat(700), { maxLength: 40 }), (frames, cuts) => {
        const bytes = encode(frames);
        const { decoder, seen } = collect();
        let offset = 0;
        for (const cut of cuts) {
          expect(decoder.push(bytes.subarray(offset, offset + cut))).toBeUndefined();
          offset = Math.min(bytes.byteLength, offset + cut);
        }
        expect(decoder.push(bytes.subarray(offset))).toBeUndefined();
        expect(seen).toEqual(frames.map(({ kind, id, body }) => ({ kind, id, body: [...body] })));
        expect([decoder.isMidFrame, decoder.heldBytes]).toEqual([false, 0]);
      }),
    );
  });

  test("accepts any bytes with bounded memory, and decodes nothing after the first violation (TF1 to TF3)", async () => {
    const pieces = fc.array(fc.uint8Array({ minLength: 1, maxLength: 300 }), { minLength: 1, maxLength: 20 });
    await fc.assert(
      fc.property(pieces, (chunks) => {
        const { decoder, seen } = collect();
        let arrivedBytes = 0;
        let hasFailed = false;
        for (const chunk of chunks) {
          const before = seen.length;
          const fault = decoder.push(chunk);
          arrivedBytes += chunk.byteLength;
          expect(decoder.heldBytes).toBeLessThanOrEqual(Math.min(FRAME_BYTES_MAX, 2 * arrivedBytes + 256));
          if (hasFailed) expect([fault?.kind, seen.length]).toEqual(["violation", before]);
          hasFailed ||= fault !== undefined;
        }
      }),
      { numRuns: 300 },
    );
  });

  test("does not throw for frames with a changed byte", async () => {
    const bytes = encode([
      { kind: FRAME_KINDS.request, id: 1, body: new Uint8Array(200) },
      { kind: FRAME_KINDS.response, id: 300, body: new Uint8Array(3) },
    ]);
    await fc.assert(
      fc.property(fc.nat(bytes.byteLength - 1), fc.integer({ min: 1, max: 255 }), (position, change) => {
        const changed = bytes.slice();
        changed[position] = (changed[position] ?? 0) ^ change;
        collect().decoder.push(changed);
      }),
    );
  });

  test.each([
    ["a length of zero", [0x00]],
    ["a frame without an id", [0x01, 0x01]],
    ["a length above the maximum", [0xd1, 0x0f, 0x01, 0x00]],
    ["a padded length (TF4)", [0x82, 0x00, 0x01, 0x00]],
    ["a length without an end (TF4)", [0xff, 0xff, 0xff, 0xff]],
    ["kind 0", [0x02, 0x00, 0x00]],
    ["an unknown kind", [0x02, FRAME_KIND_MAX + 1, 0x00]],
    ["an id that is longer than its frame", [0x02, 0x01, 0x80]],
    ["a padded id (TF4)", [0x03, 0x01, 0x80, 0x00]],
    ["an id above 2^49 (TF4)", [0x09, 0x01, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01]],
  ])("%s is a violation, in one piece or byte by byte", (_name, bytes) => {
    expect(collect().decoder.push(Uint8Array.from(bytes))?.kind).toBe("violation");
    const { decoder } = collect();
    const faults = bytes.map((byte) => decoder.push(Uint8Array.of(byte)));
    expect(faults.at(-1)?.kind).toBe("violation");
  });

  test.each([100, 8_192])("decodes a frame from a link that reads into the same %i bytes each time", (readBytes) => {
    const { decoder, seen } = collect(65_536);
    const body = Uint8Array.from({ length: 40_000 }, (_, index) => index % 251);
    const bytes = frame(FRAME_KINDS.message, 3, body);
    const buffer = new Uint8Array(readBytes);
    for (let offset = 0; offset < bytes.byteLength; offset += readBytes) {
      const part = bytes.subarray(offset, offset + readBytes);
      buffer.set(part);
      decoder.push(buffer.subarray(0, part.byteLength));
    }
    expect(seen.map((each) => Buffer.from(each.body).equals(body))).toEqual([true]);
  });

  test("refuses a length before it allocates memory for it (TF1)", () => {
    const { decoder } = collect(1_048_640);
    expect(decoder.push(Uint8Array.of(0xff, 0xff, 0x3f))).toBeUndefined();
    expect(decoder.heldBytes).toBeLessThanOrEqual(256);
    expect(collect(1_048_640).decoder.push(Uint8Array.of(0xff, 0xff, 0xff, 0x7f))?.message).toBe("frame is too long");
  });

  test("uses at most twice the received bytes for a frame that arrives byte by byte (TF2)", () => {
    const { decoder, seen } = collect();
    const bytes = frame(FRAME_KINDS.message, 3, new Uint8Array(1_900));
    for (let index = 0; index < bytes.byteLength; index += 1) {
      decoder.push(bytes.subarray(index, index + 1));
      expect(decoder.heldBytes).toBeLessThanOrEqual(Math.max(256, 2 * (index + 1)));
    }
    expect(seen).toHaveLength(1);
  });

  test.each([true, false])("frees the chunks of a long frame only if the link allows it: %s", (mayFree) => {
    const { decoder, seen } = collect(70_000);
    const bodies = [65_536, 10, 50_000, 40_000].map((length) => Uint8Array.from({ length }, (_, index) => index % 251));
    const bytes = encode(bodies.map((body, id) => ({ kind: FRAME_KINDS.chunk, id, body })));
    const chunks: Uint8Array[] = [];
    for (let at = 0; at < bytes.byteLength; at += 16_384) chunks.push(bytes.slice(at, at + 16_384));
    for (const chunk of chunks) expect(decoder.push(chunk, true, mayFree)).toBeUndefined();
    expect(seen.map(({ body }) => body.join())).toEqual(bodies.map((body) => body.join()));
    expect(chunks.filter(({ byteLength }) => byteLength === 0)).toHaveLength(mayFree ? 9 : 0);
  });

  test.each([10, 8_000, 8_300, 12_000])("a kept message of %d bytes survives the freeing of chunks", (length) => {
    const kept: Uint8Array[] = [];
    const decoder = new FrameDecoder(70_000, (_kind, _id, body) => void kept.push(decoder.keepMessage(body)));
    const bodies = [new Uint8Array(length).fill(7), new Uint8Array(50_000).fill(9)];
    const bytes = encode(bodies.map((body, id) => ({ kind: FRAME_KINDS.message, id, body })));
    for (let at = 0; at < bytes.byteLength; at += 16_384) decoder.push(bytes.slice(at, at + 16_384), true, true);
    expect(kept.map(String)).toEqual(bodies.map(String));
    expect(kept[0].buffer.byteLength).toBe(length > 8_192 ? 16_384 : length);
  });

  test("keeps the body of a frame that arrived in parts without a copy, and copies any other", () => {
    const kept: { readonly isCopied: boolean; readonly spareBytes: number }[] = [];
    const decoder = new FrameDecoder(FRAME_BYTES_MAX, (_kind, _id, body) => {
      const own = decoder.keepBody(body);
      kept.push({ isCopied: own.buffer !== body.buffer, spareBytes: own.buffer.byteLength - own.byteLength });
      return undefined;
    });
    const bytes = frame(FRAME_KINDS.message, 3, new Uint8Array(1_900));
    decoder.push(bytes);
    decoder.push(bytes.subarray(0, 700));
    decoder.push(bytes.subarray(700));
    expect(kept).toEqual([
      { isCopied: true, spareBytes: 0 },
      { isCopied: false, spareBytes: 2 },
    ]);
  });
});
