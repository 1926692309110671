/**
 * Locks that end with their process, even after `kill -9`. Node.js has no file locks, so each kind borrows one. They
 * cannot replace each other: earlier releases hold the same locks on the same directories.
 * @packageDocumentation
 */
export { takeClaim } from "./claim.ts";
export { lockCommand } from "./command-lock.ts";
export { lockDirectory } from "./directory-lock.ts";
export { isFileClaimed, lockFile, lockFileForReading } from "./file-lock.ts";
