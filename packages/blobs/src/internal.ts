// For the other packages of Aspen. Any release may change or remove these names.
export { Blake3, GROUP_BYTES } from "./blake3/blake3.ts";
export { assertChildName } from "./collections/collection-names.ts";
export {
  decodeDirectoryIndex,
  encodeDirectoryIndex,
  INDEX_BYTES_MAX,
  INDEX_START,
  type DirectoryIndex,
} from "./collections/directory-index.ts";
export { DirectoryHasher } from "./collections/directory-stream.ts";
export type { IndexedFile } from "./collections/indexed-file.ts";
export { openDirectory } from "./collections/open-directory.ts";
export { parseBlobHash } from "./hash/blob-hash.ts";
export { MemoryCatalog } from "./memory/memory-catalog.ts";
export { MemoryContentFiles } from "./memory/memory-content-files.ts";
export { BlobHasher } from "./tree/blob-hasher.ts";
export { GroupRanges } from "./tree/group-ranges.ts";
export { memoryContent } from "./tree/memory-content.ts";
export { readSlice } from "./tree/slice-encoder.ts";
export { SliceVerifier } from "./tree/slice-verifier.ts";
export { limits } from "./limits.ts";
export { noteUsed } from "./store/unused-blobs.ts";
export type { BlobReads } from "./collections/open-directory.ts";
export { BLOBS_PROTOCOL } from "./transfer/wire.ts";
