/** The chunks of a node on a stream of `/aspen/backup/1`. SPEC.md, section 11. */
import { DecodeError } from "@aspenjs/codec";
import type { Permission } from "../operations/operation.ts";

/** A backup holds all keys. */
export const BACKUP_STREAM: Permission<undefined> = { access: "admin", scope: () => "allKeys" };

const WORKING = 0;
const BYTES = 1;

/** The node has nothing else to send. */
export const BACKUP_WORKING: Uint8Array = Uint8Array.of(WORKING);

/** The next bytes of the backup. */
export function encodeBackupBytes(bytes: Uint8Array): Uint8Array {
  const chunk = new Uint8Array(1 + bytes.byteLength);
  chunk[0] = BYTES;
  chunk.set(bytes, 1);
  return chunk;
}

/** `undefined` while the node is working. @throws DecodeError */
export function decodeBackupStreamEvent(chunk: Uint8Array): Uint8Array | undefined {
  if (chunk[0] === BYTES) return chunk.subarray(1);
  if (chunk[0] === WORKING && chunk.byteLength === 1) return undefined;
  throw new DecodeError("an event of an unknown kind");
}
