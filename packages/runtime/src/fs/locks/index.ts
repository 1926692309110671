/**
 * Locks that end with their process, even after `kill -9`. Node.js has no file locks, so each kind uses another
 * mechanism. One kind cannot replace another, because all releases must take the same locks to exclude each other.
 * @packageDocumentation
 */
export { takeClaim } from "./claim.ts";
export { lockDirectory } from "./directory-lock.ts";
export { isFileClaimed, lockFile, lockFileForReading } from "./file-lock.ts";
