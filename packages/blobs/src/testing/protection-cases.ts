import { deepEqual, equal } from "@aspenjs/runtime/internal/assertions";
import { GROUP_BYTES } from "../blake3/blake3.ts";
import { addCollection } from "../collections/collections.ts";
import type { BlobStore } from "../store/blob-store.ts";
import { test } from "./blob-store-subject.ts";
import { refusal } from "./refusal.ts";
import { sampleContent } from "./sample-content.ts";

const hashesOf = (store: BlobStore): readonly string[] => store.list().map(({ hash }) => hash);

export const protectionCases = [
  test("tags are set, listed by prefix, renamed and deleted", async (subject) => {
    const store = await subject.open();
    const { hash } = await store.add(sampleContent(9), { tag: "b/2" });
    const reference = { hash, format: "raw" } as const;
    await store.tags.set("a", reference);
    await store.tags.set("b/1", reference);
    deepEqual(
      store.tags.list({ prefix: "b/" }).map(({ name }) => name),
      ["b/1", "b/2"],
    );
    deepEqual(store.tags.list({ after: "a", limit: 1 }), [{ name: "b/1", reference }]);
    await store.tags.rename("a", "c");
    deepEqual([store.tags.get("a"), store.tags.get("c")], [undefined, reference]);
    await refusal(store.tags.rename("c", "b/1"), "conflict");
    await store.tags.delete("c");
    await refusal(store.tags.delete("c"), "not_found");
    await refusal(store.tags.set("", reference), "invalid_request");
    await refusal(store.tags.set("d", { hash: "0".repeat(64), format: "raw" }), "not_found");
  }),
  test("WG1, WG2, WS2: tags, holds, references and sequences protect; everything else is removed", async (subject) => {
    const referenced = new Set<string>();
    const references = (): { hash: string; format: "raw" }[] =>
      [...referenced].map((hash) => ({ hash, format: "raw" }));
    const store = await subject.open({ graceMs: 0, references });
    const add = async (seed: number, options = {}): Promise<string> =>
      (await store.add(sampleContent(2 * GROUP_BYTES, seed), options)).hash;
    const hold = store.hold();
    const tagged = await add(1, { tag: "kept" });
    const held = await add(2, { hold });
    const named = await add(3);
    const child = await add(4);
    const lost = await add(5);
    referenced.add(named);
    const collection = await addCollection(store, [{ name: "child", hash: child }], { tag: "collection" });
    const planned = await store.collectGarbage({ isDryRun: true });
    deepEqual([planned.removedBlobs, hashesOf(store).includes(lost)], [1, true]);
    const report = await store.collectGarbage();
    deepEqual(report, { removedBlobs: 1, removedBytes: 2 * GROUP_BYTES, keptBlobs: 6 });
    for (const hash of [tagged, held, named, child, collection.hash]) await store.read(hash);
    await refusal(store.read(lost), "not_found");
    hold.release();
    referenced.clear();
    await store.tags.delete("collection");
    await store.collectGarbage();
    deepEqual(hashesOf(store), [tagged]);
  }),
  test("a protected blob cannot be deleted, any other can at once", async (subject) => {
    const store = await subject.open({ graceMs: 1_000_000 });
    const { hash } = await store.add(sampleContent(3 * GROUP_BYTES), { tag: "kept" });
    await refusal(store.delete(hash), "conflict");
    await store.tags.delete("kept");
    await store.delete(hash);
    equal(store.status(hash).kind, "absent");
  }),
  test("WG4: a blob that is added without a tag stays until it is deleted", async (subject) => {
    const store = await subject.open({ graceMs: 0 });
    const { hash } = await store.add(sampleContent(10));
    await store.tags.set("also", { hash, format: "raw" });
    await refusal(store.delete(hash), "conflict");
    await store.tags.delete("also");
    equal((await store.collectGarbage()).removedBlobs, 0);
    await store.delete(hash);
    deepEqual([store.list(), store.tags.list()], [[], []]);
    await refusal(store.verify(hash), "not_found");
  }),
  test("a blob can be read to its end after it was deleted", async (subject) => {
    const store = await subject.open();
    const bytes = sampleContent(40 * GROUP_BYTES);
    const { hash } = await store.add(bytes);
    const stream = store.stream(hash);
    let readBytes = (await stream.next()).value?.byteLength ?? 0;
    await store.delete(hash);
    for await (const piece of stream) readBytes += piece.byteLength;
    equal(readBytes, bytes.byteLength);
  }),
];
