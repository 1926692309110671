/** The value that carries messages: the number of its format, and then each message behind its length in four bytes. */
import { AspenError } from "@aspenjs/runtime";

const FORMAT = 1;
export const LENGTH_BYTES = 4;

export function encodeMessageBatch(messages: readonly Uint8Array[]): Uint8Array {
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

/** @throws AspenError `unsupported` */
export function decodeMessageBatch(batch: Uint8Array): Uint8Array[] {
  const view = new DataView(batch.buffer, batch.byteOffset);
  const messages: Uint8Array[] = [];
  let at = 1;
  while (at + LENGTH_BYTES <= batch.length) {
    messages.push(batch.subarray(at + LENGTH_BYTES, (at += LENGTH_BYTES + view.getUint32(at))));
  }
  if (batch[0] === FORMAT && at === batch.length) return messages;
  throw new AspenError("unsupported", "the value is not a batch of messages that this release can read");
}
