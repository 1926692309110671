/** The first byte of every frame (SPEC.md, section 1). These numbers are on the wire and never change. */
export const FRAME_KINDS = {
  hello: 1,
  accept: 2,
  goodbye: 3,
  ping: 4,
  pong: 5,
  name: 6,
  message: 7,
  messagePart: 8,
  request: 9,
  requestPart: 10,
  response: 11,
  responsePart: 12,
  error: 13,
  cancel: 14,
  open: 15,
  chunk: 16,
  chunkPart: 17,
  credit: 18,
  end: 19,
  abort: 20,
} as const;

export type FrameKind = (typeof FRAME_KINDS)[keyof typeof FRAME_KINDS];

export const FRAME_KIND_MAX = 20;

/** Version of the session protocol. Both sides send it in their hello. */
export const PROTOCOL_VERSION = 1;

export function isFrameKind(byte: number): byte is FrameKind {
  return byte >= 1 && byte <= FRAME_KIND_MAX;
}
