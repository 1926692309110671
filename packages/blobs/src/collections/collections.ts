import { AspenError } from "@aspenjs/runtime";
import { anArray, anExactObject } from "@aspenjs/runtime/internal";
import { A_STORE, A_TEXT, ADD_OPTIONS, BLOB_FIELDS } from "../arguments/store-arguments.ts";
import { parseBlobHash, type BlobHash } from "../hash/blob-hash.ts";
import type { AddedBlob, AddOptions, BlobStore } from "../store/blob-store.ts";
import { assertChildName, decodeMeta, encodeNames } from "./collection-names.ts";
import { decodeSequence, encodeSequence } from "./hash-sequence.ts";

/** A named blob in a collection. */
export interface CollectionChild {
  /** A relative path, with `/` between its parts. */
  readonly name: string;
  readonly hash: BlobHash;
}

const CHILDREN = anArray(anExactObject({ ...BLOB_FIELDS, name: A_TEXT, hash: A_TEXT }));

/** Adds a collection of blobs that the store has. Its hash covers the names, the order and the content of all. */
export async function addCollection(
  store: BlobStore,
  children: readonly CollectionChild[],
  options: AddOptions = {},
): Promise<AddedBlob> {
  A_STORE(store, "store");
  CHILDREN(children, "children");
  ADD_OPTIONS(options, "options");
  const names = new Set<string>();
  const hashes: BlobHash[] = [];
  for (const { name, hash } of children) {
    assertChildName(name);
    if (names.has(name)) throw new AspenError("invalid_request", `two children are called ${JSON.stringify(name)}`);
    names.add(name);
    hashes.push(parseBlobHash(hash));
  }
  const hold = store.hold();
  try {
    const meta = await store.add(encodeNames([...names]), { hold });
    return await store.add(encodeSequence([meta.hash, ...hashes]), { ...options, format: "sequence" });
  } finally {
    hold.release();
  }
}

/**
 * Reads the names and hashes of the blobs in a collection.
 * @throws AspenError `corrupt` if the blob is not a collection, and `not_found` if the store lacks it
 */
export async function readCollection(store: BlobStore, hash: BlobHash): Promise<readonly CollectionChild[]> {
  A_STORE(store, "store");
  const [meta, ...children] = decodeSequence(await store.read(hash));
  if (meta === undefined) throw new AspenError("corrupt", `blob ${hash} is not a collection: it has no names`);
  const { names } = decodeMeta(await store.read(meta));
  if (names.length !== children.length) {
    throw new AspenError("corrupt", `blob ${hash} has ${names.length} names for ${children.length} children`);
  }
  return children.map((child, index) => ({ name: names[index] ?? "", hash: child }));
}
