/**
 * Encodes a batch of messages as one value: a byte with the format's number, then each message after its four-byte
 * length.
 */
import { AspenError } from "@aspenjs/runtime";

const FORMAT = 1;
export const LENGTH_BYTES = 4;

export function encodeMessageBatch(given: Iterable<Uint8Array>): Uint8Array {
  const messages = [...given];
  const batch = new Uint8Array(messages.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 1));
  const view = new DataView(batch.buffer);
  batch[0] = FORMAT;
  let at = 1;
  for (const message of messages) {
    view.setUint32(at, message.length);
    batch.set(message, at + LENGTH_BYTES);
    at += LENGTH_BYTES + message.length;
  }
  return batch;
}

/**
 * Returns the messages of a batch as views of its bytes. They are created one at a time, because a view takes more
 * memory than a short message.
 * @throws AspenError `unsupported`
 */
export function decodeMessageBatch(batch: Uint8Array): Iterable<Uint8Array> {
  const view = new DataView(batch.buffer, batch.byteOffset);
  const endOf = (start: number): number => start + LENGTH_BYTES + view.getUint32(start);
  function* messages(): Generator<Uint8Array> {
    for (let start = 1; start < batch.length; start = endOf(start)) {
      yield batch.subarray(start + LENGTH_BYTES, endOf(start));
    }
  }
  let at = 1;
  while (at + LENGTH_BYTES <= batch.length) at = endOf(at);
  if (batch[0] === FORMAT && at === batch.length) return { [Symbol.iterator]: messages };
  throw new AspenError("unsupported", "the value is not a batch of messages that this release can read");
}
