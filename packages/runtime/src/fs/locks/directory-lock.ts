/** Locks a directory without native code: by the name of a socket on Linux, and by a flag of `open` elsewhere. */
import { constants } from "node:fs";
import { open, stat } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { PRIVATE_FILE_MODE } from "../durable-file.ts";
import { systemErrorCode } from "../file-access.ts";
import { withPatience } from "./patience.ts";

const CLAIM_FILE = "claim";

/** Flags of `open` that lock the file: `O_EXLOCK | O_NONBLOCK` of macOS and BSD, and `UV_FS_O_EXLOCK` of Node.js on Windows. */
const LOCKING_FLAGS: Partial<Record<NodeJS.Platform, number>> = {
  darwin: 0x24,
  freebsd: 0x24,
  openbsd: 0x24,
  netbsd: 0x24,
  win32: 0x1000_0000,
};
const HELD_CODES = ["EADDRINUSE", "EAGAIN", "EWOULDBLOCK", "EBUSY"];

type Release = () => Promise<void>;

/**
 * @returns a function that releases the lock once; `undefined` when the directory is still locked after `patienceMs`
 * @throws Error with the system's code
 */
export function lockDirectory(directory: string, name: string, patienceMs: number): Promise<Release | undefined> {
  return withPatience(patienceMs, async () => {
    try {
      const release = process.platform === "linux" ? await claimName(directory, name) : await claimFile(directory);
      let released: Promise<void> | undefined;
      return () => (released ??= release());
    } catch (error) {
      if (HELD_CODES.includes(systemErrorCode(error))) return undefined;
      throw error;
    }
  });
}

/** A name of Linux' abstract sockets belongs to one process of a network namespace. Nothing ever connects to it. */
async function claimName(directory: string, name: string): Promise<Release> {
  const { dev, ino } = await stat(directory, { bigint: true });
  const server = createServer((socket) => void socket.destroy());
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    // A worker of `node:cluster` would otherwise share the name with its siblings.
    server.listen({ path: `\0${name}-${dev}-${ino}`, exclusive: true }, resolve);
  });
  server.unref();
  return () =>
    new Promise((resolve) => {
      server.close(() => resolve());
    });
}

async function claimFile(directory: string): Promise<Release> {
  const flags = constants.O_RDWR | constants.O_CREAT | (LOCKING_FLAGS[process.platform] ?? 0);
  const handle = await open(join(directory, CLAIM_FILE), flags, PRIVATE_FILE_MODE);
  return () => handle.close();
}
