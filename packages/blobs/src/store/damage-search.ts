import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { GROUP_BYTES, type Blake3 } from "../blake3/blake3.ts";
import { hashBytes, type BlobHash } from "../hash/blob-hash.ts";
import { resolveRange, type RequestedRange } from "../hash/byte-ranges.ts";
import { groupCountOf } from "../tree/geometry.ts";
import { GroupRanges, type GroupRange } from "../tree/group-ranges.ts";
import { readSlice, type BlobContent } from "../tree/slice-encoder.ts";
import { SliceVerifier } from "../tree/slice-verifier.ts";

/** Which part of a blob to compare with its hash, and how to pace or cancel that. */
export interface VerifyOptions {
  /** Verifies only the 16 KiB blocks that overlap this byte range. Default: the whole blob. */
  readonly range?: RequestedRange;
  readonly signal?: AbortSignal;
  /** Is called after each verified piece. Verification waits for the returned promise, so a caller can slow it down. */
  readonly onVerified?: (byteLength: number) => Promise<void> | void;
}

/** How many groups of 16 KiB are verified in one step. Hashing these 256 KiB takes less than a millisecond. */
const STEP_GROUPS = 16;

/** Returns the groups (16 KiB blocks) whose content, or whose path in the hash tree, is wrong or cannot be read. */
export async function findDamage(
  blake3: Blake3,
  hash: BlobHash,
  content: BlobContent,
  { range = {}, signal, onVerified }: VerifyOptions,
): Promise<GroupRanges> {
  const damaged = new GroupRanges();
  const bytes = resolveRange(range, content.byteLength);
  const end = Math.min(groupCountOf(content.byteLength), Math.ceil(Math.max(1, bytes.end) / GROUP_BYTES));
  for (let start = Math.floor(bytes.start / GROUP_BYTES); start < end; start += STEP_GROUPS) {
    throwIfAborted(signal);
    const step = { start, end: Math.min(end, start + STEP_GROUPS) };
    damaged.addAll(await damageIn(blake3, hash, content, step));
    await onVerified?.((step.end - step.start) * GROUP_BYTES);
  }
  return damaged;
}

async function damageIn(
  blake3: Blake3,
  hash: BlobHash,
  content: BlobContent,
  { start, end }: GroupRange,
): Promise<GroupRanges> {
  const damaged = new GroupRanges();
  const selected = GroupRanges.of({ start, end });
  const verifier = new SliceVerifier(blake3, hashBytes(hash), content.byteLength, selected);
  try {
    for await (const frame of readSlice(content, selected, { frameGroups: end - start })) {
      for (const group of verifier.accept(frame)?.wrongGroups ?? []) damaged.add({ start: group, end: group + 1 });
    }
    return damaged;
  } catch (error) {
    if (!(error instanceof AspenError) || error.code === "resource_exhausted") throw error;
    // The file is too short, or a sector is unreadable. A single group counts as damaged; more are retried one by one.
    if (end - start === 1) return selected;
  }
  for (let group = start; group < end; group += 1) {
    damaged.addAll(await damageIn(blake3, hash, content, { start: group, end: group + 1 }));
  }
  return damaged;
}
