import { AspenError } from "@aspenjs/runtime";

export interface Part {
  /** S3 numbers the parts of an upload from 1. */
  readonly number: number;
  /** The bytes are valid only until the next part is requested. */
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

/** A small file, such as a heartbeat file, does not get the memory of a whole part. */
const SMALL_FILE_BYTES = 4096;

/**
 * Cuts content of unknown length into equal parts and a last one, all in the same buffer. The last part is empty only
 * if the content is.
 * @throws AspenError `disk_full` if the content needs more than `partsMax` parts
 */
export async function* partsOf(
  content: AsyncIterable<Uint8Array>,
  partBytes: number,
  partsMax: number,
): AsyncGenerator<Part> {
  let buffer = new Uint8Array(Math.min(SMALL_FILE_BYTES, partBytes));
  let length = 0;
  let number = 1;
  for await (const chunk of content) {
    for (let offset = 0; offset < chunk.length;) {
      if (length === partBytes) {
        if (number === partsMax) throw tooLarge(partBytes, partsMax);
        yield { number, bytes: buffer, isLast: false };
        number += 1;
        length = 0;
      } else if (length === buffer.length) {
        const small = buffer;
        buffer = new Uint8Array(partBytes);
        buffer.set(small);
      }
      const piece = chunk.subarray(offset, offset + buffer.length - length);
      buffer.set(piece, length);
      length += piece.length;
      offset += piece.length;
    }
  }
  yield { number, bytes: buffer.subarray(0, length), isLast: true };
}

function tooLarge(partBytes: number, partsMax: number): AspenError {
  const limit = `${Math.floor((partBytes * partsMax) / 2 ** 30)} GiB, which is ${partsMax} parts`;
  return new AspenError("disk_full", `a backup in S3 can have at most ${limit}; use a directory as the destination`);
}
