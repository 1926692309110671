import { randomBytes } from "node:crypto";
import { realpath } from "node:fs";
import { lstat, mkdir, readdir, stat, type FileHandle } from "node:fs/promises";
import { constants } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import type { BackupDestination, DestinationFile } from "@aspenjs/ports";
import { assertDestinationName, chunksUntilAborted, isDestinationName } from "@aspenjs/ports/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import {
  ifPresent,
  isPresent,
  open,
  PRIVATE_DIRECTORY_MODE,
  PRIVATE_FILE_MODE,
  renameOver,
  syncDirectory,
  systemErrorCode,
  unlink,
} from "@aspenjs/runtime/internal/fs";
import { MountQueue } from "./mount-queue.ts";

const READ_BYTES = 256 * 1024;
/** A large file is synced in steps, because one long sync would hold up the other calls and look like a hung mount. */
const UNSYNCED_BYTES_MAX = 8 * 1024 * 1024;
/**
 * A listing runs this many `stat` calls as one call of the `MountQueue`, because queueing a call costs as much as a
 * `stat`. Larger batches would delay the writes of life files on a slow mount.
 */
const STATS_PER_BATCH = 16;
/** The name of a file while it is written. No finished file has an underscore in its name. */
const UNFINISHED_NAME = /^[a-z0-9.-]+_[0-9a-f]{16}\.unfinished$/;

/** Keeps backups in a directory, which is usually on a volume that all instances mount. */
export class DirectoryDestination implements BackupDestination {
  readonly location: string;
  readonly #queue: MountQueue;
  readonly #statsAtOnce: number;
  /** Where `location` led when it last existed. */
  #directory: string;

  /**
   * @param directory an absolute path
   * @param statsAtOnce more than one speeds up a listing, but a hung mount then takes all threads of the process
   */
  constructor(directory: string, clock: Clock, statsAtOnce = 1) {
    this.#statsAtOnce = statsAtOnce;
    this.location = directory;
    this.#directory = directory;
    this.#queue = new MountQueue(directory, clock);
  }

  async list(prefix: string, signal: AbortSignal): Promise<readonly DestinationFile[]> {
    const files: DestinationFile[] = [];
    const names = (await this.#names(prefix, signal)).filter(isDestinationName);
    const addFiles = async (): Promise<void> => {
      for (const name of names.splice(-STATS_PER_BATCH)) {
        const stats = await this.#ifPresent(stat(join(this.#directory, name)));
        if (stats?.isFile() === true) files.push({ name, byteLength: stats.size });
      }
    };
    while (names.length > 0) {
      await this.#run(() => Promise.all(Array.from({ length: this.#statsAtOnce }, addFiles)), signal);
    }
    return files;
  }

  async *read(name: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const path = await this.#pathOf(name, signal);
    let opening: Promise<FileHandle | undefined> | undefined;
    try {
      const file = await this.#run(() => (opening = this.#ifPresent(open(path, "r"))), signal);
      if (file === undefined) throw new AspenError("not_found", `${this.location} has no file ${name}`);
      const { size } = await this.#run(() => file.stat(), signal);
      const buffer = new Uint8Array(Math.min(READ_BYTES, size));
      for (let position = 0; position < size;) {
        const chunk = buffer.subarray(0, size - position);
        const { bytesRead } = await this.#run(() => file.read(chunk, 0, chunk.length, position), signal);
        if (bytesRead === 0) throw new AspenError("unavailable", `${path} became shorter while it was read; try again`);
        position += bytesRead;
        yield chunk.subarray(0, bytesRead);
      }
    } finally {
      if (opening !== undefined) await this.#cleanUp(async () => (await opening)?.close(), signal);
    }
  }

  async write(name: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const path = await this.#pathOf(name, signal);
    const staged = `${path}_${randomBytes(8).toString("hex")}.unfinished`;
    await this.#run(() => this.#create(), signal);
    let opening: Promise<FileHandle> | undefined;
    try {
      const file = await this.#run(() => (opening = open(staged, "wx", PRIVATE_FILE_MODE)), signal);
      await this.#fill(file, content, signal);
      await this.#run(() => file.close(), signal);
      await this.#run(() => renameOver(staged, path), signal);
    } catch (error) {
      if (opening !== undefined) await this.#cleanUp(async () => discard(await opening, staged), signal);
      throw error;
    }
    await this.#run(() => syncDirectory(this.#directory), signal);
  }

  async remove(name: string, signal: AbortSignal): Promise<void> {
    await this.#unlink(await this.#pathOf(name, signal), signal);
  }

  async removeUnfinished(prefix: string, signal: AbortSignal): Promise<void> {
    for (const name of await this.#names(prefix, signal)) {
      if (UNFINISHED_NAME.test(name)) await this.#unlink(join(this.#directory, name), signal);
    }
  }

  /** Gives aborted calls a moment to close and remove their files. */
  async close(): Promise<void> {
    await this.#cleanUp(async () => {}, AbortSignal.timeout(1000));
  }

  async #fill(file: FileHandle, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    let unsyncedBytes = 0;
    for await (const chunk of chunksUntilAborted(content, signal)) {
      await this.#run(() => file.writeFile(chunk), signal);
      unsyncedBytes += chunk.byteLength;
      if (unsyncedBytes < UNSYNCED_BYTES_MAX) continue;
      await this.#run(() => file.datasync(), signal);
      unsyncedBytes = 0;
    }
    await this.#run(() => file.sync(), signal);
  }

  /** Follows the links in `location`. If a deploy has removed one of them, the directory behind it stays in use. */
  async #locate(signal: AbortSignal): Promise<void> {
    this.#directory = (await this.#run(() => ifPresent(promisify(realpath)(this.location)), signal)) ?? this.#directory;
  }

  async #pathOf(name: string, signal: AbortSignal): Promise<string> {
    assertDestinationName(name);
    await this.#locate(signal);
    return join(this.#directory, name);
  }

  async #names(prefix: string, signal: AbortSignal): Promise<string[]> {
    await this.#locate(signal);
    const names = await this.#run(() => this.#ifPresent(readdir(this.#directory)), signal);
    return (names ?? []).filter((name) => name.startsWith(prefix));
  }

  #unlink(path: string, signal: AbortSignal): Promise<void> {
    return this.#run(() => this.#ifPresent(unlink(path).then(() => syncDirectory(this.#directory))), signal);
  }

  async #create(): Promise<void> {
    if ((await this.#ifPresent(stat(this.#directory))) !== undefined) return;
    await mkdir(this.#directory, { mode: PRIVATE_DIRECTORY_MODE }).catch((error: unknown) => {
      // Another instance may have created it in the meantime.
      if (systemErrorCode(error) !== "EEXIST") throw error;
    });
    await syncDirectory(dirname(this.#directory));
  }

  /** Returns `undefined` if the call finds no file, unless the whole volume seems to be missing. */
  async #ifPresent<Result>(call: Promise<Result>): Promise<Result | undefined> {
    const result = await ifPresent(call);
    if (result !== undefined || (await isPresent(this.#directory))) return result;
    const isLink = (await ifPresent(lstat(this.location)))?.isSymbolicLink() === true;
    const required = isLink ? this.location : dirname(this.location);
    if ((await ifPresent(stat(required))) !== undefined) return undefined;
    const problem = `${isLink ? "the target of that link" : required} does not exist`;
    const remedy = "mount its volume, or create that directory";
    throw new AspenError("unavailable", `cannot use ${this.location} for backups, because ${problem}; ${remedy}`);
  }

  #run<Result>(call: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    return this.#queue.run(() => call().catch((error: unknown) => Promise.reject(this.#explain(error))), signal);
  }

  async #cleanUp(call: () => Promise<void>, signal: AbortSignal): Promise<void> {
    // A failure here must not hide the outcome of the read or write. `removeUnfinished` finds a file that remains.
    await this.#queue.cleanUp(call, signal).catch(() => {});
  }

  #explain(cause: unknown): AspenError {
    if (cause instanceof AspenError) return cause;
    const problem = `cannot use ${this.location} for backups (${(cause as Error).message})`;
    const code = systemErrorCode(cause);
    // Node.js has no name for EDQUOT, and reports only its number.
    const isOverQuota = (cause as NodeJS.ErrnoException).errno === -constants.errno.EDQUOT;
    if (code === "ENOSPC" || isOverQuota) {
      return new AspenError("disk_full", `${problem}; make room there, or keep fewer backups`, { cause });
    }
    if (["EACCES", "EPERM", "EROFS", "ERR_ACCESS_DENIED"].includes(code)) {
      return new AspenError("forbidden", `${problem}; let the user of this process read and write there`, { cause });
    }
    return new AspenError("unavailable", `${problem}; check that it is a directory on a working volume`, { cause });
  }
}

async function discard(file: FileHandle | undefined, path: string): Promise<void> {
  try {
    await file?.close();
  } finally {
    await unlink(path);
  }
}
