import { equalBytes, joinBytes } from "@aspenjs/runtime/internal";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import { Blake3, PIECE_BYTES } from "../blake3/blake3.ts";
import { addDirectoryStream } from "../collections/add-directory-stream.ts";
import { addCollection, readCollection } from "../collections/collections.ts";
import { encodeNames } from "../collections/collection-names.ts";
import { encodeDirectoryIndex } from "../collections/directory-index.ts";
import { DirectoryHasher } from "../collections/directory-stream.ts";
import { openDirectory, type BlobReads } from "../collections/open-directory.ts";
import { encodeSequence } from "../collections/hash-sequence.ts";
import { hashText } from "../hash/blob-hash.ts";
import { test } from "./blob-store-subject.ts";
import { refusal } from "./refusal.ts";
import { sampleContent } from "./sample-content.ts";

async function* toAsync(bytes: Uint8Array): AsyncGenerator<Uint8Array, undefined> {
  yield bytes;
}

export const collectionCases = [
  test("a collection keeps names, order and content", async (subject) => {
    const store = await subject.open();
    const first = await store.add(sampleContent(10, 1));
    const second = await store.add(sampleContent(20, 2));
    const children = [
      { name: "z/ä.txt", hash: second.hash },
      { name: "a", hash: first.hash },
      { name: "copy", hash: first.hash },
    ];
    const { hash, format } = await addCollection(store, children);
    deepEqual([format, await readCollection(store, hash)], ["sequence", children]);
    await refusal(readCollection(store, first.hash), "corrupt");
  }),
  test("a directory that arrives as one stream becomes a collection, and is read from any byte on", async (subject) => {
    const store = await subject.open({ graceMs: 0 });
    const contents = [10, 0, 3 * PIECE_BYTES, 5, 10].map((byteLength, seed) => sampleContent(byteLength, seed));
    const files = contents.map(({ byteLength }, position) => {
      return { name: `d/${position}`, byteLength, isExecutable: position === 3 };
    });
    const stream = joinBytes([encodeDirectoryIndex(files), ...contents]);
    const pieces = async function* (pieceBytes: number) {
      for (let offset = 0; offset < stream.byteLength; offset += pieceBytes) {
        yield stream.subarray(offset, offset + pieceBytes);
      }
    };
    const added = await addDirectoryStream(store, pieces(7_001), { tag: "directory" });
    const hasher = new DirectoryHasher(new Blake3());
    for await (const piece of pieces(900_000)) hasher.update(piece);
    deepEqual([added.format, added.hash], ["sequence", hashText(hasher.finish().hash)]);
    await store.collectGarbage();
    const children = await readCollection(store, added.hash);
    deepEqual(
      children.map(({ name }) => name),
      files.map(({ name }) => name),
    );
    const reads: BlobReads = {
      sizeOf: async (hash) => {
        const status = store.status(hash);
        return status.kind === "absent" ? undefined : status.byteLength;
      },
      read: ({ hash }, range) => store.stream(hash, range),
    };
    for (const start of [0, 20, stream.byteLength - 12, stream.byteLength]) {
      const read: Uint8Array[] = [];
      for await (const piece of (await openDirectory(reads, added.hash, start)) ?? []) read.push(piece);
      ok(equalBytes(joinBytes(read), stream.subarray(start)), `the stream from byte ${start} on`);
    }
    equal(await openDirectory(reads, children[0]?.hash ?? ""), undefined);
    const names = await store.add(encodeNames(["../escaped"]));
    const escaping = await store.add(encodeSequence([names.hash, names.hash]));
    await refusal(openDirectory(reads, escaping.hash), "invalid_request");
    const tooShort = stream.subarray(0, -1);
    await refusal(addDirectoryStream(store, toAsync(tooShort)), "invalid_request");
    await refusal(addDirectoryStream(store, toAsync(joinBytes([stream, tooShort]))), "invalid_request");
    await refusal(addDirectoryStream(store, toAsync(sampleContent(100))), "invalid_request");
  }),
  test("names that lead out of a directory, or appear twice, are refused", async (subject) => {
    const store = await subject.open();
    const { hash } = await store.add(sampleContent(10));
    const names = [
      "",
      "..",
      "a/../../b",
      "/etc/x",
      "a//b",
      "a/",
      "./a",
      "a\\..\\b",
      "C:x",
      "a\0b",
      "\ud800",
      "é".repeat(3_000),
    ];
    for (const name of names) await refusal(addCollection(store, [{ name, hash }]), "invalid_request");
    await refusal(
      addCollection(store, [
        { name: "a", hash },
        { name: "a", hash },
      ]),
      "invalid_request",
    );
  }),
];
