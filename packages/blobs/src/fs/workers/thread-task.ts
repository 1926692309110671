import { readSync } from "node:fs";
import { type Blake3, GROUP_BYTES, HASH_BYTES, PIECE_BYTES } from "../../blake3/blake3.ts";
import { hashSpan, type HashedSpan } from "../../tree/span.ts";

/** Asks a worker thread to hash a range of an open file. Threads of a process share its file descriptors. */
export interface HashTask {
  readonly kind: "hash";
  readonly descriptor: number;
  readonly offset: number;
  readonly byteLength: number;
}

export type ThreadTask = HashTask | { readonly kind: "checkpoint"; readonly path: string };

export type TaskOutcome =
  | { readonly kind: "done"; readonly span: HashedSpan | undefined }
  | { readonly kind: "failed"; readonly code: string; readonly message: string };

const piece = new Uint8Array(PIECE_BYTES);

export function hashFileSpan(blake3: Blake3, { descriptor, offset, byteLength }: HashTask): HashedSpan {
  const values = new Uint8Array(Math.ceil(byteLength / GROUP_BYTES) * HASH_BYTES);
  for (let hashed = 0; hashed < byteLength; hashed += PIECE_BYTES) {
    const target = piece.subarray(0, Math.min(PIECE_BYTES, byteLength - hashed));
    readFully(descriptor, target, offset + hashed);
    values.set(blake3.groupValues(target, (offset + hashed) / GROUP_BYTES), (hashed / GROUP_BYTES) * HASH_BYTES);
  }
  return hashSpan(blake3, values);
}

function readFully(descriptor: number, target: Uint8Array, position: number): void {
  for (let filled = 0; filled < target.byteLength;) {
    const count = readSync(descriptor, target, filled, target.byteLength - filled, position + filled);
    if (count === 0) throw new Error("the file became shorter while it was read");
    filled += count;
  }
}
