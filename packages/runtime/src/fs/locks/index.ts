/**
 * Locks that end with their process, even after `kill -9`. All of them include a claim (see `claim.ts`), so any two
 * processes that open one store exclude each other.
 * @packageDocumentation
 */
export { takeClaim } from "./claim.ts";
export { lockDirectory } from "./directory-lock.ts";
export { isFileClaimed, lockFile, lockFileForReading } from "./file-lock.ts";
