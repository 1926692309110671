/**
 * Shorter buffers are not freed, because the garbage collector handles them more cheaply and they may be `Buffer`'s
 * shared pool.
 */
const FREED_BYTES_MIN = 32_768;
/**
 * An array may be this much shorter than its buffer and still count as all of it, to allow for the header of a frame.
 */
const HEAD_BYTES_MAX = 64;

/**
 * Frees the memory of a long array now, which empties all views of it, so only its owner may call this. The reason is
 * that V8 runs a full garbage collection after every 64 MiB of buffers, which for bulk content costs more than hashing
 * and encryption together. Nothing happens for a short array, for a part of a larger buffer, or in a browser without
 * `transfer`.
 * @param bytesMin a lower threshold, for a caller that knows that its shorter arrays are bulk content and not from a
 * pool
 */
export function freeBytes({ buffer, byteLength }: Uint8Array, bytesMin = FREED_BYTES_MIN): void {
  if (byteLength < bytesMin || buffer.byteLength - byteLength > HEAD_BYTES_MAX) return;
  if (buffer instanceof ArrayBuffer) buffer.transfer?.(0);
}

/**
 * Detaches a dummy buffer. Call it early in a thread that will free or transfer buffers. Until the first buffer is
 * detached, V8 compiles code that assumes that none ever is. It then discards all that code, and a busy node runs at
 * half speed for two seconds.
 */
export function expectDetachedBuffers(): void {
  new ArrayBuffer(1).transfer(0);
}
