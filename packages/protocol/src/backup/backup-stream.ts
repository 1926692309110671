/** The chunks that a node sends on a stream of `/aspen/backup/1`. See SPEC.md, section 11. */
import { DecodeError } from "@aspenjs/codec";
import type { Permission } from "../operations/operation.ts";

/** A backup contains all keys, so it needs an admin ticket that is not limited to key prefixes. */
export const BACKUP_STREAM: Permission<undefined> = { access: "admin", scope: () => "allKeys" };

const WORKING = 0;
const BYTES = 1;

/** A keep-alive chunk, which the node sends while it is busy and has no bytes of the backup ready. */
export const BACKUP_WORKING: Uint8Array = Uint8Array.of(WORKING);

/** Wraps the next bytes of the backup in a chunk of the stream. */
export function encodeBackupBytes(bytes: Uint8Array): Uint8Array {
  const chunk = new Uint8Array(1 + bytes.byteLength);
  chunk[0] = BYTES;
  chunk.set(bytes, 1);
  return chunk;
}

/** Returns the bytes of the backup in a chunk, or `undefined` for a keep-alive chunk. @throws DecodeError */
export function decodeBackupStreamEvent(chunk: Uint8Array): Uint8Array | undefined {
  if (chunk[0] === BYTES) return chunk.subarray(1);
  if (chunk[0] === WORKING && chunk.byteLength === 1) return undefined;
  throw new DecodeError("an event of an unknown kind");
}
