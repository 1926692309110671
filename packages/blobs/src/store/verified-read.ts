import { AspenError } from "@aspenjs/runtime";
import { GROUP_BYTES, type Blake3 } from "../blake3/blake3.ts";
import { hashBytes, type BlobHash } from "../hash/blob-hash.ts";
import type { ByteRange } from "../hash/byte-ranges.ts";
import { GroupRanges } from "../tree/group-ranges.ts";
import { readSlice, type BlobContent } from "../tree/slice-encoder.ts";
import { SliceVerifier } from "../tree/slice-verifier.ts";

const FRAME_GROUPS = 16;

/**
 * Reads a byte range in steps of at most 256 KiB. Each is verified against the hash of the blob before it is yielded,
 * so that damage on the disk gives an error and never wrong content (WS3).
 */
export async function* readVerified(
  blake3: Blake3,
  hash: BlobHash,
  content: BlobContent,
  { start, end }: ByteRange,
): AsyncGenerator<Uint8Array, undefined> {
  if (start === end) return;
  const selected = GroupRanges.of({ start: Math.floor(start / GROUP_BYTES), end: Math.ceil(end / GROUP_BYTES) });
  const verifier = new SliceVerifier(blake3, hashBytes(hash), content.byteLength, selected);
  for await (const frame of readSlice(content, selected, { frameGroups: FRAME_GROUPS })) {
    const verified = verifier.accept(frame);
    if (verified === undefined || verified.wrongGroups.length > 0) {
      throw new AspenError(
        "corrupt",
        `the stored content of blob ${hash} is damaged. Add it again, or verify and fetch it`,
      );
    }
    for (const { group, bytes } of verified.groups) {
      const offset = group * GROUP_BYTES;
      yield bytes.subarray(Math.max(0, start - offset), Math.min(bytes.byteLength, end - offset));
    }
  }
}
