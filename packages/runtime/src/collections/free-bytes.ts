/** Shorter buffers are cheaper to leave to the garbage collector, and may be the shared pool of `Buffer`. */
const FREED_BYTES_MIN = 32_768;
/** What the head of a frame may take in front of its body. */
const HEAD_BYTES_MAX = 64;

/**
 * Frees the memory of a long array now, which empties all views of it. Only its owner may call this. V8 runs a full garbage
 * collection after every 64 MiB of buffers, and for bulk content these cost more than hashing and encryption together.
 * A short array, and one that is a part of something larger, stay as they are, and so does any in a browser without `transfer`.
 * @param bytesMin for a caller that knows that shorter arrays are not from a pool, and are a part of bulk content
 */
export function freeBytes({ buffer, byteLength }: Uint8Array, bytesMin = FREED_BYTES_MIN): void {
  if (byteLength < bytesMin || buffer.byteLength - byteLength > HEAD_BYTES_MAX) return;
  if (buffer instanceof ArrayBuffer) buffer.transfer?.(0);
}

/**
 * Call it early in a thread that will free or move buffers. Until the first buffer is detached, V8 compiles code that assumes that
 * none ever is. It then discards all that code, and a busy node runs at half its speed for two seconds.
 */
export function expectDetachedBuffers(): void {
  new ArrayBuffer(1).transfer(0);
}
