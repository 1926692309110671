import type { FileHandle } from "node:fs/promises";
import { AspenError } from "@aspenjs/runtime";
import { onDisk } from "../storage-error.ts";

/** Fills all targets from the file, one after the other. */
export async function readFully(handle: FileHandle, position: number, targets: readonly Uint8Array[]): Promise<void> {
  let waiting = targets.filter(({ byteLength }) => byteLength > 0);
  for (let next = position; waiting.length > 0;) {
    const { bytesRead } = await onDisk(() => handle.readv(waiting, next));
    if (bytesRead === 0) throw new AspenError("corrupt", "a file of the blob store is too short");
    next += bytesRead;
    waiting = without(waiting, bytesRead);
  }
}

/** Writes all sources to the file, one after the other. */
export async function writeFully(handle: FileHandle, position: number, sources: readonly Uint8Array[]): Promise<void> {
  let waiting = sources.filter(({ byteLength }) => byteLength > 0);
  for (let next = position; waiting.length > 0;) {
    const { bytesWritten } = await onDisk(() => handle.writev(waiting, next));
    next += bytesWritten;
    waiting = without(waiting, bytesWritten);
  }
}

/** Returns what remains of the buffers after skipping their first `byteLength` bytes. */
function without(buffers: readonly Uint8Array[], byteLength: number): Uint8Array[] {
  let done = byteLength;
  for (const [index, buffer] of buffers.entries()) {
    if (done < buffer.byteLength) return [buffer.subarray(done), ...buffers.slice(index + 1)];
    done -= buffer.byteLength;
  }
  return [];
}
