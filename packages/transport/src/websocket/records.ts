/** On a byte stream, each Noise message is preceded by its length in two bytes. Length and message form a record. */
import { viewOf, type ByteReader } from "./byte-reader.ts";

const LENGTH_BYTES = 2;

export function recordOf(message: Uint8Array): Uint8Array<ArrayBuffer> {
  const record = new Uint8Array(LENGTH_BYTES + message.byteLength);
  viewOf(record).setUint16(0, message.byteLength);
  record.set(message, LENGTH_BYTES);
  return record;
}

export class RecordReader {
  readonly #reader: ByteReader;
  /** The length of the message that is arriving. */
  #messageBytes: number | undefined;

  constructor(reader: ByteReader) {
    this.#reader = reader;
  }

  /** The next message, if all of it has arrived. */
  next(): Uint8Array | undefined {
    if (this.#messageBytes === undefined) {
      const length = this.#reader.read(LENGTH_BYTES);
      if (length === undefined) return undefined;
      this.#messageBytes = viewOf(length).getUint16(0);
    }
    const message = this.#reader.read(this.#messageBytes);
    if (message !== undefined) this.#messageBytes = undefined;
    return message;
  }
}
