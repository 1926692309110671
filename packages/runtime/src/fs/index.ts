/**
 * Files that survive a crash: each is written completely or not at all, and only its owner can read it. For adapters
 * that keep data next to a database. Also reads the files and directories that users name.
 * @packageDocumentation
 */
export { assertChecksum, withChecksum } from "./checked-record.ts";
export { CheckedTable } from "./checked-table/checked-table.ts";
export {
  createEmptyFile,
  createFile,
  giveName,
  makeDirectory,
  PRIVATE_DIRECTORY_MODE,
  PRIVATE_FILE_MODE,
  replaceFile,
  syncDirectory,
  syncFile,
} from "./durable-file.ts";
export {
  availableBytes,
  fileLength,
  ifPresent,
  isMissingFile,
  isPresent,
  readAtMost,
  systemErrorCode,
} from "./file-access.ts";
export { assertUnchanged, fileSource } from "./file-source.ts";
export { listFiles } from "./list-files.ts";
export { withFullSync } from "./full-sync.ts";
export { decodeTextFile } from "./text-file.ts";
export { findChangedArgument, findChangedVariable, workingDirectoryProblem } from "./undecodable-names.ts";

export type { FileListing, OmittedFile } from "./list-files.ts";
