/** A snapshot, as it is stored and sent, is the SHA-256 of its content followed by that content. */
import { DecodeError } from "@aspenjs/codec";
import type { AppliedState, SnapshotMeta } from "@aspenjs/ports";
import { concatBytes, equalBytes } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";

const DIGEST_BYTES = 32;

export const SNAPSHOT_BYTES_MAX = 1_073_741_824;

export function withSnapshotDigest(content: Uint8Array): Uint8Array {
  return concatBytes([sha256(content), content]);
}

/** @throws DecodeError */
export function snapshotContent(bytes: Uint8Array): Uint8Array {
  const content = bytes.subarray(DIGEST_BYTES);
  if (equalBytes(sha256(content), bytes.subarray(0, DIGEST_BYTES))) return content;
  throw new DecodeError("its checksum does not match");
}

export function metaOf({ lastApplied, membership }: AppliedState, bytes: Uint8Array): SnapshotMeta {
  const { byteLength } = bytes;
  return { lastIncluded: lastApplied, membership, byteLength, digest: bytes.subarray(0, DIGEST_BYTES) };
}
