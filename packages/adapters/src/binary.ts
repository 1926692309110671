import { isAnyArrayBuffer } from "node:util/types";

/** The same memory as a `Buffer`, if the value is binary. */
export function bufferOf(value: unknown): Buffer | undefined {
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return isAnyArrayBuffer(value) ? Buffer.from(value) : undefined;
}
