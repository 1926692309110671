import type { Canary } from "@aspenjs/canary";

export const GARBAGE_CANARIES: readonly Canary[] = [
  {
    name: "what becomes protected during a run is forgotten",
    file: "packages/blobs/src/store/blob-store.ts",
    find: "this.#collection?.mark(reference)",
    replace: "void reference",
  },
  {
    name: "children of sequences are not marked",
    file: "packages/blobs/src/store/garbage-collection.ts",
    find: "of await this.#sources.childrenOf(sequence)) this.#marked.add(hash)",
    replace: "of await this.#sources.childrenOf(sequence)) void hash",
  },
  {
    name: "tags protect even when they are gone",
    file: "packages/blobs/src/memory/memory-catalog.ts",
    find: "else this.#tags.delete(change.name);",
    replace: "",
  },
];
