/** Writes and reads single frames, for tests in which the test itself plays the peer. */
import { FrameBuffer } from "../frames/frame-buffer.ts";
import { FrameDecoder } from "../frames/frame-decoder.ts";
import { FRAME_KINDS, PROTOCOL_VERSION, type FrameKind } from "../frames/frame-kind.ts";
import { encodeHello } from "../frames/hello.ts";

export const INSTANCE = Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8);

export interface DecodedFrame {
  readonly kind: string;
  readonly id: number;
  readonly body: Uint8Array;
}

const KIND_NAMES = new Map<number, string>(Object.entries(FRAME_KINDS).map(([name, kind]) => [kind, name]));

export function framesIn(bytes: Uint8Array): DecodedFrame[] {
  const frames: DecodedFrame[] = [];
  const decoder = new FrameDecoder(2 * 1_048_576, (kind, id, body) => {
    frames.push({ kind: KIND_NAMES.get(kind) ?? "unknown", id, body: body.slice() });
    return undefined;
  });
  const fault = decoder.push(bytes);
  if (fault !== undefined) throw new Error(fault.message);
  return frames;
}

export function frame(kind: FrameKind, id: number, body?: Uint8Array, first?: number, second?: number): Uint8Array {
  const buffer = new FrameBuffer();
  buffer.writeFrame(kind, id, body, first, second);
  return buffer.take() ?? new Uint8Array(0);
}

export function helloFrame(version: number = PROTOCOL_VERSION, instance: Uint8Array = INSTANCE): Uint8Array {
  return frame(FRAME_KINDS.hello, version, encodeHello({ instance }));
}
