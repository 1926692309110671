/**
 * Blob stores on the disk, and files and directories as blobs.
 * @packageDocumentation
 */
export { examineBlobStore } from "./examine-blob-store.ts";
export { openBlobStore } from "./open-blob-store.ts";
export { addDirectory, addFile, exportCollection, exportFile } from "./paths.ts";

export type { BlobStoreExamination, ExamineBlobStoreOptions } from "./examine-blob-store.ts";
export type { FsBlobStoreOptions } from "./open-blob-store.ts";
export type { AddDirectoryOptions, AddPathOptions } from "./paths.ts";
