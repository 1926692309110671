import { equalBytes, joinBytes } from "@aspenjs/runtime/internal";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import { Blake3, GROUP_BYTES, PIECE_BYTES } from "../blake3/blake3.ts";
import { hashText } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import { BlobHasher } from "../tree/blob-hasher.ts";
import { test } from "./blob-store-subject.ts";
import { refusal } from "./refusal.ts";
import { sampleContent } from "./sample-content.ts";

const EMPTY_HASH = "af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262";
const SIZES = [0, 1, GROUP_BYTES, GROUP_BYTES + 1, 5 * GROUP_BYTES - 1, PIECE_BYTES, PIECE_BYTES + 70_000];

export const contentCases = [
  test("content of any size is found under its hash", async (subject) => {
    const store = await subject.open();
    for (const byteLength of SIZES) {
      const bytes = sampleContent(byteLength);
      const added = await store.add(bytes);
      const hasher = new BlobHasher(new Blake3());
      hasher.update(bytes);
      deepEqual(added, { hash: hashText(hasher.finish().hash), format: "raw", byteLength });
      deepEqual(store.status(added.hash), { kind: "complete", byteLength });
      ok(equalBytes(await store.read(added.hash), bytes), `${byteLength} bytes read as they were added`);
    }
    equal((await store.add(new Uint8Array(0))).hash, EMPTY_HASH);
  }),
  test("a stream of uneven pieces gives the hash of the whole", async (subject) => {
    const store = await subject.open();
    const bytes = sampleContent(PIECE_BYTES + 300_000);
    const cuts = [0, 1, 1_000, 70_001, PIECE_BYTES + 5, bytes.byteLength];
    const pieces = cuts.slice(1).map((end, index) => bytes.subarray(cuts[index], end));
    const progress: number[] = [];
    const streamed = await store.add(pieces, { onProgress: (addedBytes) => progress.push(addedBytes) });
    equal(streamed.hash, (await store.add(bytes)).hash);
    deepEqual(progress, cuts.slice(1));
  }),
  test("any range can be read, at once, as a stream, and from an open blob", async (subject) => {
    const store = await subject.open();
    const bytes = sampleContent(10 * GROUP_BYTES + 17);
    const { hash } = await store.add(bytes);
    const ranges = [
      { start: 0, end: 0 },
      { start: 5, end: 6 },
      { start: GROUP_BYTES - 1, end: GROUP_BYTES + 1 },
      { start: 3 * GROUP_BYTES, end: 9 * GROUP_BYTES + 5 },
      { start: bytes.byteLength - 1 },
      { start: bytes.byteLength },
      {},
    ];
    const reader = await store.open(hash);
    for (const range of ranges) {
      const expected = bytes.subarray(range.start, range.end);
      const streamed: Uint8Array[] = [];
      for await (const piece of store.stream(hash, range)) streamed.push(piece);
      for (const found of [await store.read(hash, range), await reader.read(range), joinBytes(streamed)]) {
        ok(equalBytes(expected, found), `range ${JSON.stringify(range)}`);
      }
    }
    await reader.close();
  }),
  test("a range that is not inside the blob is refused", async (subject) => {
    const store = await subject.open();
    const { hash } = await store.add(sampleContent(100));
    for (const range of [
      { start: 101 },
      { end: 101 },
      { start: 5, end: 4 },
      { start: -1 },
      { start: 0.5 },
      { end: Number.NaN },
    ]) {
      await refusal(store.read(hash, range), "invalid_request");
    }
  }),
  test("absent blobs and malformed hashes are refused", async (subject) => {
    const store = await subject.open();
    deepEqual(store.status(EMPTY_HASH), { kind: "absent" });
    await refusal(store.read(EMPTY_HASH), "not_found");
    await refusal(store.delete(EMPTY_HASH), "not_found");
    await refusal(store.read("../secret"), "invalid_request");
  }),
  test("a source that is not bytes is refused, and leaves its tag unchanged", async (subject) => {
    const store = await subject.open();
    const { hash } = await store.add(sampleContent(10), { tag: "report" });
    const mixed = [sampleContent(PIECE_BYTES + 1), "text"];
    for (const source of ["text", "", ["text"], mixed, [1, 2], new Uint16Array(2), new ArrayBuffer(2), {}, undefined]) {
      await refusal(store.add(source as never, { tag: "report" }), "invalid_request");
    }
    equal(store.tags.get("report")?.hash, hash);
    equal(store.list().length, 1);
  }),
  test("a source that fails, or is cancelled, leaves nothing", async (subject) => {
    const store = await subject.open();
    const failing = async function* (): AsyncGenerator<Uint8Array> {
      yield sampleContent(PIECE_BYTES + 1);
      await Promise.resolve();
      throw new Error("the source broke");
    };
    const outcome = await store.add(failing()).catch((error: unknown) => String(error));
    equal(outcome, "Error: the source broke");
    await refusal(store.add(sampleContent(10), { signal: AbortSignal.abort() }), "timeout");
    deepEqual(store.list(), []);
  }),
  test("blobs are listed in pages, in the order of their hashes", async (subject) => {
    const store = await subject.open();
    const hashes: string[] = [];
    for (let seed = 1; seed <= 7; seed += 1) hashes.push((await store.add(sampleContent(50, seed))).hash);
    hashes.sort();
    const first = store.list({ limit: 4 });
    const second = store.list({ after: hashes[3] ?? "", limit: 4 });
    deepEqual(
      [...first, ...second].map(({ hash }) => hash),
      hashes,
    );
    deepEqual(first[0], { hash: hashes[0], byteLength: 50, isComplete: true });
    for (const limit of [0, limits.pageItemsMax + 1, 1.5]) {
      await refusal(
        Promise.resolve().then(() => store.list({ limit })),
        "invalid_request",
      );
    }
  }),
];
