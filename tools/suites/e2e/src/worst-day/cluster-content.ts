import { createHash } from "node:crypto";
import type { AspenClient } from "@aspenjs/client";

export interface ContentOptions {
  readonly keyCount: number;
  readonly valueBytes: number;
  readonly leaseCount: number;
  readonly blobCount: number;
  readonly blobBytes: number;
}

const PREFIX = "data/";
/** The prefix of the first ten keys. */
export const FIRST_KEYS_PREFIX = `${PREFIX}00000000`;
const BATCH_KEYS = 1_000;
const PAGE_KEYS = 5_000;
const LEASE_MS = 3_600_000;
const DEADLINE = { deadlineMs: 300_000 };

/** Fills the cluster with all kinds of keys: written once or twice, with or without a lease, and tags of blobs. */
export async function fill(client: AspenClient, options: ContentOptions): Promise<void> {
  const { store, blobs } = client;
  const value = (number: number): Uint8Array => new Uint8Array(options.valueBytes).fill(number % 251);
  for (let start = 0; start < options.keyCount; start += BATCH_KEYS) {
    const length = Math.min(BATCH_KEYS, options.keyCount - start);
    const pairs = Array.from({ length }, (_item, at) => ({ key: keyOf(start + at), value: value(start + at) }));
    await store.write({ kind: "setMulti", pairs }, DEADLINE);
  }
  for (let number = 0; number < options.leaseCount; number += 1) {
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: LEASE_MS }, DEADLINE);
    await store.write({ kind: "set", key: keyOf(number), value: value(number + 1), leaseId }, DEADLINE);
  }
  for (let number = 0; number < options.blobCount; number += 1) {
    const content = new Uint8Array(options.blobBytes).fill(number + 1);
    await blobs.add(content, { tag: `${PREFIX}${number}`, ...DEADLINE });
  }
}

function keyOf(number: number): string {
  return `${PREFIX}${String(number).padStart(9, "0")}`;
}

/**
 * Returns a SHA-256 digest of all that `fill` has written: the entries with their revisions, the leases and the blobs.
 */
export async function digestOf(client: AspenClient): Promise<string> {
  const hash = createHash("sha256");
  for (const prefix of [PREFIX, "blob-tags/"]) {
    const request = { range: { kind: "prefix", prefix }, pageEntries: PAGE_KEYS } as const;
    for await (const entry of client.scanAll(request, DEADLINE)) {
      const { key, createRevision, modRevision, version, leaseId = 0, blob } = entry;
      hash.update(`${key} ${createRevision} ${modRevision} ${version} ${leaseId} `).update(entry.value);
      if (blob === undefined) continue;
      for await (const piece of await client.blobs.get(blob.hash, {}, DEADLINE)) hash.update(piece);
    }
  }
  let after = 0;
  for (;;) {
    const { leases } = await client.store.listLeases({ after }, DEADLINE);
    for (const { leaseId, ttlMs } of leases) hash.update(`${leaseId} ${ttlMs}\n`);
    const last = leases.at(-1);
    if (last === undefined) return hash.digest("hex");
    after = last.leaseId;
  }
}
