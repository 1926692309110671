/**
 * Reads the files and directories that a program stores as large values or blobs.
 * @packageDocumentation
 */
export { fileSource } from "./file-source.ts";
export { listFiles } from "./list-files.ts";

export type { FileListing, OmittedFile } from "./list-files.ts";
