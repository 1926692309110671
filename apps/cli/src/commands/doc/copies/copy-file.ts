/** The file of a copy. Several commands may want it at a time, so each has it open only briefly. */
import { rm, stat } from "node:fs/promises";
import { basename } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { AspenError } from "@aspenjs/api";
import { isMissingFile, systemErrorCode } from "@aspenjs/api/fs";
import type { BlobStore } from "@aspenjs/blobs";
import { openBlobStore } from "@aspenjs/blobs/fs";
import { decodeDocumentTicket, type SharedDocument, type ValueStore } from "@aspenjs/docs-crdt";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { limits } from "../../../limits.ts";

const RETRY_MS = 50;

export async function copyExists(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isFile();
  } catch (error) {
    if (isMissingFile(error)) return false;
    throw error;
  }
}

/** @throws AspenError `not_found` if there is no such file */
export async function withCopy<Result>(path: string, work: (copy: SharedDocument) => Promise<Result>): Promise<Result> {
  if (!(await copyExists(path))) {
    const file = basename(path);
    throw new AspenError("not_found", `there is no document in ${path}; get one with: aspen doc join ${file} TICKET`);
  }
  return withNewCopy(path, {}, work);
}

/** Creates the file if it is missing. */
export async function withNewCopy<Result>(
  path: string,
  options: { readonly ticket?: string },
  work: (copy: SharedDocument) => Promise<Result>,
): Promise<Result> {
  // A wrong ticket leaves no file behind.
  if (options.ticket !== undefined) decodeDocumentTicket(options.ticket);
  const values = new LazyValues(path);
  const copy = await whenFree(() => openDocument({ path, values, ...options }));
  try {
    return await work(copy);
  } finally {
    await copy.close();
    await values.close();
  }
}

/** Large values lie in a directory beside the file. */
export function openValues(path: string): Promise<BlobStore> {
  return whenFree(() => openBlobStore({ directory: `${path}-values` }));
}

export async function removeCopy(path: string): Promise<void> {
  // Fails while another command has it open.
  await withCopy(path, () => Promise.resolve()).catch((error: unknown) => {
    // A damaged copy can be removed too.
    if (!AspenError.isCode(error, "corrupt")) throw error;
  });
  for (const file of [`${path}-values`, `${path}-synced`, `${path}-wal`, `${path}-shm`, path]) {
    await rm(file, { recursive: true, force: true });
  }
}

/** Another command has the file open for a moment. @throws AspenError `conflict` if it does not let go of it */
async function whenFree<Result>(open: () => Promise<Result>): Promise<Result> {
  const endMs = performance.now() + limits.copyPatienceMs;
  for (;;) {
    try {
      return await open();
    } catch (error) {
      if (!isBusy(error) || performance.now() > endMs) throw error;
    }
    await delay(RETRY_MS);
  }
}

function isBusy(error: unknown): boolean {
  if (!AspenError.isCode(error, "conflict")) return false;
  return error.cause === undefined ? error.message.includes("open already") : isLocked(error.cause);
}

function isLocked(cause: unknown): boolean {
  return systemErrorCode(cause).startsWith("SQLITE_BUSY");
}

/** Most documents have no large value, and need no directory for them. */
class LazyValues implements ValueStore {
  readonly #path: string;
  #store: Promise<BlobStore> | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  async add(bytes: Uint8Array): Promise<{ readonly hash: string }> {
    return (await this.#open()).add(bytes);
  }

  async read(hash: string): Promise<Uint8Array> {
    return (await this.#open()).read(hash);
  }

  async close(): Promise<void> {
    await (await this.#store)?.close();
    this.#store = undefined;
  }

  #open(): Promise<BlobStore> {
    this.#store ??= openValues(this.#path);
    return this.#store;
  }
}
