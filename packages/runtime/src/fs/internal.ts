// For the other packages of Aspen. Any release may change or remove these names.
export { assertChecksum, withChecksum } from "./checked-record.ts";
export { CheckedTable } from "./checked-table/checked-table.ts";
export { DirectoryGuard } from "./directory-guard.ts";
export {
  createEmptyFile,
  assertFilesCanSync,
  createFile,
  giveName,
  makeDirectory,
  PRIVATE_DIRECTORY_MODE,
  PRIVATE_FILE_MODE,
  renameOver,
  replaceFile,
  syncDirectory,
  syncFile,
} from "./durable-file.ts";
export {
  availableBytes,
  diskSpace,
  fileLength,
  ifPresent,
  isMissingFile,
  isPresent,
  readAtMost,
  systemErrorCode,
} from "./file-access.ts";
export { copyFile, ifChangeable, lacksFileModes } from "./file-modes.ts";
export {
  heldFileError,
  isHeldFile,
  open,
  readFile,
  retryWhileHeld,
  retryWhileHeldSync,
  rm,
  unlink,
  writeFile,
} from "./held-files.ts";
export { nativeCodeError, startSqlite } from "./native-code.ts";
export { realDirectory } from "./real-directory.ts";
export { temporaryFolder } from "./temporary-folder.ts";
export { assertUnchanged } from "./file-source.ts";
export { withFullSync } from "./full-sync.ts";
export { ignoreInGit } from "./git-ignore.ts";
export { assertNoTicket } from "./path-argument.ts";
export { nodeExecutable } from "./node-executable.ts";
export { assertNodeIsPermitted, assertSqliteCanRun, mayUseDirectory } from "./runtime-flags.ts";
export { processScript, startThread, type Script, type ScriptProcess } from "./scripts.ts";
export { isShortage, outlastShortage, shortageError, type ShortageWait } from "./shortage.ts";
export { readTextFile } from "./text-file.ts";
export { decodeTextFile } from "../text/decode-text.ts";
export { findChangedArgument, findChangedVariable, workingDirectoryProblem } from "./undecodable-names.ts";
export { isProcessAlive } from "./process-alive.ts";
