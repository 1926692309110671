import { Blake3, GROUP_BYTES, SliceVerifier } from "@aspenjs/blobs/internal";
import { mustDecode } from "@aspenjs/codec/internal";
import type { TransferOptions } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { decodeBlobStreamEvent } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { concatBytes, freeBytes, hexToBytes } from "@aspenjs/runtime/internal";
import type { BlobRange } from "./blob-client.ts";
import type { Transfer, ValueStreams } from "./value-streams.ts";

/**
 * Reads a blob piece by piece. Each piece is compared with the hash before it is returned. When a node fails, another one
 * continues after the last piece.
 */
export async function* readBlob(
  streams: ValueStreams,
  blob: ValueBlob,
  range: BlobRange,
  options: TransferOptions | undefined,
): AsyncGenerator<Uint8Array, undefined> {
  const { start, end } = resolveRange(range, blob.byteLength);
  const transfer = streams.begin(options);
  try {
    const endGroup = Math.ceil(end / GROUP_BYTES);
    for (let position = start; position < end;) {
      try {
        const groups = { start: Math.floor(position / GROUP_BYTES), end: endGroup };
        await transfer.open({ kind: "read", blob, startGroup: groups.start, endGroup });
        for await (const { offset, bytes } of verifiedGroups(transfer, blob, groups)) {
          const piece = bytes.subarray(Math.max(0, position - offset), end - offset);
          position += piece.byteLength;
          transfer.noteMoved(piece.byteLength);
          transfer.pause();
          yield piece;
          transfer.resume();
        }
        if (position < end) throw new AspenError("unavailable", "the node ended the stream too early");
      } catch (error) {
        await transfer.afterFailure(error);
      }
    }
    transfer.finish();
  } finally {
    transfer.close();
  }
}

/**
 * Applies the defaults to a range of bytes, and checks that it lies within the blob.
 * @throws AspenError `invalid_request`
 */
export function resolveRange({ start = 0, end }: BlobRange, byteLength: number): { start: number; end: number } {
  const last = end ?? byteLength;
  const isValid = Number.isSafeInteger(start) && Number.isSafeInteger(last) && start >= 0 && start <= last;
  if (isValid && last <= byteLength) return { start, end: last };
  throw new AspenError("invalid_request", `the bytes ${start} to ${last} are not a range of ${byteLength} bytes`);
}

interface PlacedBytes {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

async function* verifiedGroups(
  transfer: Transfer,
  { hash, byteLength }: ValueBlob,
  groups: { readonly start: number; readonly end: number },
): AsyncGenerator<PlacedBytes, undefined> {
  const hashBytes = Uint8Array.from(hexToBytes(hash));
  // The range is computed here, because importing `GroupRanges` for a single range would add that whole class to every
  // page's bundle.
  const touches = ({ start, end }: typeof groups): boolean => Math.max(start, groups.start) < Math.min(end, groups.end);
  const verifier = new SliceVerifier(new Blake3(), hashBytes, byteLength, { touches });
  while (!verifier.isComplete) {
    const chunk = await transfer.next();
    if (chunk === undefined) return;
    const event = readEvent(chunk);
    if (event.kind !== "slice") continue;
    const verified = verifier.accept(event.bytes);
    if (verified === undefined || verified.wrongGroups.length > 0) {
      throw new AspenError("corrupt", `a node sent wrong content of blob ${hash}`);
    }
    const [first] = verified.groups;
    if (first === undefined) continue;
    // Copies the verified content, without the hashes between its groups, into one new buffer that the reader may free.
    const bytes = concatBytes(verified.groups.map((group) => group.bytes));
    freeBytes(chunk);
    yield { offset: first.group * GROUP_BYTES, bytes };
  }
}

export function readEvent(chunk: Uint8Array): ReturnType<typeof decodeBlobStreamEvent> {
  return mustDecode(decodeBlobStreamEvent, chunk, "internal", "an event of the node cannot be read");
}
