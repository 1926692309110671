/** Frames on a stream of bytes. Each frame follows its length; chunks of the stream may end anywhere. */
import { assert, concatBytes } from "@aspenjs/runtime/internal";
import { DecodeError } from "@aspenjs/codec";

const LENGTH_BYTES = 4;
const NO_BYTES = new Uint8Array(0);

/** Joins the frames into one chunk, each preceded by its length. */
export function joinFrames(frames: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(frames.reduce((sum, frame) => sum + LENGTH_BYTES + frame.byteLength, 0));
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const frame of frames) {
    view.setUint32(at, frame.byteLength);
    bytes.set(frame, at + LENGTH_BYTES);
    at += LENGTH_BYTES + frame.byteLength;
  }
  return bytes;
}

/** Splits a stream into its frames. Buffers at most one incomplete frame. */
export class FrameAssembly {
  readonly #frameBytesMax: number;
  /** The chunks received so far of the incomplete frame, including its length prefix. */
  #parts: Uint8Array[] = [];
  #bufferedBytes = 0;

  constructor(frameBytesMax: number) {
    assert(frameBytesMax < 2 ** 32, "the length of a frame fits four bytes");
    this.#frameBytesMax = frameBytesMax;
  }

  /** Adds a chunk and returns the frames that it completes. @throws DecodeError for a frame beyond the size limit */
  push(chunk: Uint8Array): readonly Uint8Array[] {
    if (chunk.byteLength === 0) return [];
    this.#parts.push(chunk);
    this.#bufferedBytes += chunk.byteLength;
    if (this.#bufferedBytes < this.#neededBytes()) return [];
    let rest = this.#parts.length === 1 ? (this.#parts[0] as Uint8Array) : concatBytes(this.#parts);
    const frames: Uint8Array[] = [];
    for (;;) {
      const frameBytes = this.#frameLength(rest);
      if (frameBytes === undefined || rest.byteLength < LENGTH_BYTES + frameBytes) break;
      frames.push(rest.subarray(LENGTH_BYTES, LENGTH_BYTES + frameBytes));
      rest = rest.subarray(LENGTH_BYTES + frameBytes);
    }
    this.#parts = rest.byteLength === 0 ? [] : [rest];
    this.#bufferedBytes = rest.byteLength;
    return frames;
  }

  /**
   * Returns how many bytes must be buffered before the chunks are joined: the whole frame if the first chunk contains
   * its length, and otherwise only the length prefix.
   */
  #neededBytes(): number {
    const [first = NO_BYTES] = this.#parts;
    const frameBytes = this.#frameLength(first);
    return LENGTH_BYTES + (frameBytes ?? 0);
  }

  #frameLength(bytes: Uint8Array): number | undefined {
    if (bytes.byteLength < LENGTH_BYTES) return undefined;
    const frameBytes = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0);
    // Empty frames are rejected, because no message is empty and a chunk full of them would cost an object for every 4
    // bytes.
    if (frameBytes === 0) throw new DecodeError("a frame is empty");
    if (frameBytes <= this.#frameBytesMax) return frameBytes;
    throw new DecodeError(`a frame of ${frameBytes} bytes exceeds ${this.#frameBytesMax}`);
  }
}
