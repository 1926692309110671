import { equalBytes } from "@aspenjs/runtime/internal";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import { Blake3, GROUP_BYTES } from "../blake3/blake3.ts";
import { hashText, type BlobHash } from "../hash/blob-hash.ts";
import { BlobHasher } from "../tree/blob-hasher.ts";
import { groupCountOf } from "../tree/geometry.ts";
import { GroupRanges, type GroupRange } from "../tree/group-ranges.ts";
import { memoryContent } from "../tree/memory-content.ts";
import { readSlice } from "../tree/slice-encoder.ts";
import { SliceVerifier, type VerifiedFrame } from "../tree/slice-verifier.ts";
import { test } from "./blob-store-subject.ts";
import { damageContent } from "./damage-content.ts";
import { refusal } from "./refusal.ts";
import { sampleContent } from "./sample-content.ts";

const blake3 = new Blake3();

interface RemoteBlob {
  readonly hash: BlobHash;
  readonly framesOf: (range: GroupRange) => Promise<readonly VerifiedFrame[]>;
}

/** Simulates a blob that another store has: it returns the hash, and a function that gives verified frames of it. */
export function remoteBlob(bytes: Uint8Array): RemoteBlob {
  const hasher = new BlobHasher(blake3);
  hasher.update(bytes);
  const { hash, outboard } = hasher.finish();
  const framesOf = async (range: GroupRange): Promise<readonly VerifiedFrame[]> => {
    const selected = GroupRanges.of(range);
    const verifier = new SliceVerifier(blake3, hash, bytes.byteLength, selected);
    const frames: VerifiedFrame[] = [];
    for await (const frame of readSlice(memoryContent(bytes, outboard), selected, { frameGroups: 4 })) {
      const verified = verifier.accept(frame);
      ok(verified !== undefined, "a slice of this package is well formed");
      frames.push(verified);
    }
    return frames;
  };
  return { hash: hashText(hash), framesOf };
}

export const receptionCases = [
  test("WS4, WS5: a blob that arrives in parts is readable when the last one is there, and not before", async (subject) => {
    const store = await subject.open({ graceMs: 0 });
    const bytes = sampleContent(21 * GROUP_BYTES + 5);
    const { hash, framesOf } = remoteBlob(bytes);
    const groupCount = groupCountOf(bytes.byteLength);
    const first = await store.receive(hash, bytes.byteLength);
    await refusal(store.receive(hash, bytes.byteLength), "conflict");
    first.expect({ start: 10, end: groupCount });
    for (const frame of await framesOf({ start: 10, end: groupCount })) await first.write(frame);
    await refusal(store.read(hash), "not_found");
    equal((await store.collectGarbage()).removedBlobs, 0);
    await store.endReceiving(first);
    deepEqual(store.status(hash), { kind: "partial", byteLength: bytes.byteLength, syncedGroups: groupCount - 10 });
    const second = await store.receive(hash, bytes.byteLength);
    deepEqual(second.missing, [{ start: 0, end: 10 }]);
    for (const frame of await framesOf({ start: 0, end: 10 })) await second.write(frame);
    await store.endReceiving(second, { tag: "received" });
    ok(equalBytes(await store.read(hash), bytes), "the content is complete");
    await store.collectGarbage();
    equal(store.status(hash).kind, "complete");
  }),
  test("WS6: damaged groups become missing ones, and the next reception brings them alone", async (subject) => {
    const store = await subject.open();
    const bytes = sampleContent(40 * GROUP_BYTES + 5);
    const { hash, framesOf } = remoteBlob(bytes);
    await store.add(bytes);
    equal(await store.verify(hash), 0);
    await damageContent(store, hash, 3);
    await damageContent(store, hash, 40);
    equal(await store.verify(hash, { range: { start: 0, end: GROUP_BYTES } }), 0);
    equal(await store.verify(hash), 2 * GROUP_BYTES);
    deepEqual(store.status(hash), { kind: "partial", byteLength: bytes.byteLength, syncedGroups: 39 });
    const incoming = await store.receive(hash, bytes.byteLength);
    deepEqual(incoming.missing, [
      { start: 3, end: 4 },
      { start: 40, end: 41 },
    ]);
    for (const range of incoming.missing) for (const frame of await framesOf(range)) await incoming.write(frame);
    await store.endReceiving(incoming);
    ok(equalBytes(await store.read(hash), bytes), "the content is whole again");
  }),
  test("WS6: content that is added again, or removed, while it is verified is not damaged", async (subject) => {
    const store = await subject.open({ graceMs: 0 });
    for (const byteLength of [100, 5 * GROUP_BYTES]) {
      const bytes = sampleContent(byteLength);
      const { hash } = await store.add(bytes);
      await damageContent(store, hash, 0);
      equal(await store.verify(hash, { onVerified: async () => void (await store.add(bytes)) }), 0);
      ok(equalBytes(await store.read(hash), bytes), "the added content stays");
      await damageContent(store, hash, 0);
      equal(await store.verify(hash, { onVerified: () => store.delete(hash) }), 0);
    }
  }),
  test("content that is added while it arrives replaces the partial blob", async (subject) => {
    const store = await subject.open();
    const bytes = sampleContent(5 * GROUP_BYTES);
    const { hash, framesOf } = remoteBlob(bytes);
    const incoming = await store.receive(hash, bytes.byteLength);
    await store.add(bytes);
    for (const frame of await framesOf({ start: 0, end: 2 })) await incoming.write(frame);
    await store.endReceiving(incoming);
    ok(equalBytes(await store.read(hash), bytes), "the added content stays");
  }),
];
