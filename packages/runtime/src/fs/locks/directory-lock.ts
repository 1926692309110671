/**
 * Locks a directory without native code. On Linux it binds an abstract socket name and takes an `flock` (see
 * `claim.ts`). Other systems have a flag of `open` that locks a file.
 */
import { constants } from "node:fs";
import { open, stat } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { addClaim } from "./add-claim.ts";
import { BSD_LOCK_FLAGS } from "./claim.ts";
import { PRIVATE_FILE_MODE } from "../durable-file.ts";
import { systemErrorCode } from "../file-access.ts";
import { retryLock } from "./retry-lock.ts";

const CLAIM_FILE = "claim";

/** Flags of `open` that lock the file. On Windows it is `UV_FS_O_EXLOCK` of Node.js. */
const LOCKING_FLAGS = process.platform === "win32" ? 0x1000_0000 : BSD_LOCK_FLAGS;
const HELD_CODES = process.platform === "linux" ? ["EADDRINUSE"] : ["EAGAIN", "EWOULDBLOCK", "EBUSY"];

type Release = () => Promise<void>;

/**
 * @returns a function that releases the lock once; `undefined` when the directory is still locked after `timeoutMs`
 * @throws Error with the system's code
 */
export function lockDirectory(directory: string, name: string, timeoutMs: number): Promise<Release | undefined> {
  return retryLock(timeoutMs, async () => {
    try {
      const release =
        process.platform === "linux"
          ? await addClaim(join(directory, CLAIM_FILE), await claimName(directory, name))
          : await claimFile(directory);
      let released: Promise<void> | undefined;
      return release && (() => (released ??= release()));
    } catch (error) {
      if (HELD_CODES.includes(systemErrorCode(error))) return undefined;
      throw error;
    }
  });
}

/**
 * Locks by binding a name among Linux's abstract sockets, which only one process in a network namespace can hold.
 * Nothing ever connects to it.
 */
async function claimName(directory: string, name: string): Promise<Release> {
  const { dev, ino } = await stat(directory, { bigint: true });
  const server = createServer((socket) => void socket.destroy());
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    // Without `exclusive`, a worker of `node:cluster` would share the socket name with its siblings.
    server.listen({ path: `\0${name}-${dev}-${ino}`, exclusive: true }, resolve);
  });
  server.unref();
  return () =>
    new Promise((resolve) => {
      server.close(() => resolve());
    });
}

async function claimFile(directory: string): Promise<Release> {
  const flags = constants.O_RDWR | constants.O_CREAT | LOCKING_FLAGS;
  const handle = await open(join(directory, CLAIM_FILE), flags, PRIVATE_FILE_MODE);
  return () => handle.close();
}
