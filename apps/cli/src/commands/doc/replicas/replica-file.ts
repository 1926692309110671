/**
 * Opens the file that holds a local replica of a document, which the command line calls a "copy". Only one process can
 * have the file open, and several commands may need it, so each keeps it open only briefly.
 */
import { existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { AspenError } from "@aspenjs/runtime";
import { ifPresent, rm, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import type { BlobStore } from "@aspenjs/blobs";
import { openBlobStore } from "@aspenjs/blobs/fs";
import type { SharedDocument, ValueStore } from "@aspenjs/docs-crdt";
import { decodeDocumentTicket } from "@aspenjs/docs-crdt/internal";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { commandWord } from "../../../terminal/command-word.ts";
import { limits } from "../../../limits.ts";

/**
 * Lets garbage collection remove unreferenced content at once. No grace period is needed, because only one process has
 * the store open, so no other is about to refer to it. Zero would not do if the clock has been set back.
 */
const NO_GRACE_MS = Number.NEGATIVE_INFINITY;

type Work<Result> = (document: SharedDocument, values: ReplicaValues) => Promise<Result>;

export async function replicaExists(path: string): Promise<boolean> {
  return (await ifPresent(stat(path)))?.isFile() === true;
}

/**
 * Opens the replica in the file, runs `work`, and closes it.
 * @throws AspenError `not_found` if there is no such file
 */
export async function withReplica<Result>(path: string, work: Work<Result>): Promise<Result> {
  if (!(await replicaExists(path))) {
    const file = basename(path);
    throw new AspenError("not_found", `there is no document in ${path}; get one with: aspen doc join ${file} TICKET`);
  }
  return withNewReplica(path, {}, work);
}

/** Opens the replica in the file, runs `work`, and closes it. The file is created if it is missing. */
export async function withNewReplica<Result>(
  path: string,
  options: { readonly ticket?: string },
  work: Work<Result>,
): Promise<Result> {
  // The ticket is decoded before the file is opened, so that an invalid ticket leaves no file behind.
  const { grants = [] } = options.ticket === undefined ? {} : decodeDocumentTicket(options.ticket);
  const endMs = Math.max(...grants.map(({ expiresAtMs }) => expiresAtMs ?? Number.POSITIVE_INFINITY));
  if (grants.length > 0 && endMs < Date.now() && (await replicaExists(path))) {
    const problem = `this ticket expired at ${new Date(endMs).toISOString()}`;
    throw new AspenError("forbidden", `${problem}, so the copy keeps the one that it has. Ask for a new ticket`);
  }
  const values = new ReplicaValues(path, () => document);
  const document: SharedDocument = await whenFree(() => openDocument({ path, values, ...options }));
  try {
    const result = await work(document, values);
    if (document.replica.set.blobs.removedCount > 0) await values.collectGarbage();
    return result;
  } finally {
    try {
      await values.close();
    } finally {
      await document.close();
    }
  }
}

/**
 * Opens a separate blob store for large values that arrive from peers. Several commands may synchronize one replica at
 * a time, so there are several such stores, and each command takes the first that is free.
 * @param wanted the hashes that the store's garbage collection keeps
 */
export async function openTransferStore(path: string, wanted: ReadonlySet<string>): Promise<BlobStore> {
  const references = () => Array.from(wanted, (hash) => ({ hash, format: "raw" as const }));
  for (let number = 0; number < limits.replicaSynchronizationsMax; number += 1) {
    try {
      const directory = join(`${path}-values`, `arriving-${number}`);
      return await openBlobStore({ directory, graceMs: NO_GRACE_MS, references });
    } catch (error) {
      if (!isBusy(error)) throw error;
    }
  }
  throw new AspenError("conflict", `${limits.replicaSynchronizationsMax} commands synchronize ${path} already`);
}

/** Extends the error about a refused ticket with the command that gives the replica a new ticket. */
export function withTicketRemedy(path: string, cause: AspenError, introduction = ""): AspenError {
  const remedy = `To continue with a new ticket: aspen doc join ${commandWord(basename(path))} TICKET`;
  return new AspenError(cause.code, `${introduction}${cause.message}. ${remedy}`, { cause });
}

export async function removeReplica(path: string): Promise<void> {
  // The file is opened first, so that the removal fails while another command keeps it open.
  await withReplica(path, () => Promise.resolve()).catch((error: unknown) => {
    // A damaged file cannot be opened, but may still be removed.
    if (!AspenError.isCode(error, "corrupt")) throw error;
  });
  for (const file of [`${path}-values`, `${path}-synced`, `${path}-wal`, `${path}-shm`, path]) {
    await rm(file, { recursive: true, force: true });
  }
}

/**
 * Retries `open` while another command has the file or store open.
 * @throws AspenError `conflict` if it is still in use after `replicaOpenTimeoutMs`
 */
async function whenFree<Result>(open: () => Promise<Result>): Promise<Result> {
  const endMs = performance.now() + limits.replicaOpenTimeoutMs;
  for (;;) {
    try {
      return await open();
    } catch (error) {
      if (!isBusy(error) || performance.now() > endMs) throw error;
    }
    await delay(limits.replicaRetryMs);
  }
}

function isBusy(error: unknown): boolean {
  if (!AspenError.isCode(error, "conflict")) return false;
  return error.details["reason"] === "alreadyOpen" || isLocked(error.cause);
}

function isLocked(cause: unknown): boolean {
  return systemErrorCode(cause).startsWith("SQLITE_BUSY");
}

/**
 * Stores the large values of a replica in a directory next to its file. The directory is created only on first use,
 * because most documents have no large values.
 */
export class ReplicaValues implements ValueStore {
  readonly #directory: string;
  readonly #document: () => SharedDocument;
  #store: Promise<BlobStore> | undefined;

  constructor(path: string, document: () => SharedDocument) {
    this.#directory = `${path}-values`;
    this.#document = document;
  }

  async add(bytes: Uint8Array): Promise<{ readonly hash: string }> {
    return (await this.open()).add(bytes);
  }

  async read(hash: string): Promise<Uint8Array> {
    return (await this.open()).read(hash);
  }

  open(): Promise<BlobStore> {
    const options = { directory: this.#directory, graceMs: NO_GRACE_MS, references: () => this.#references() };
    this.#store ??= whenFree(() => openBlobStore(options));
    return this.#store;
  }

  /** Removes the content of large values that no entry of the document refers to any more. */
  async collectGarbage(): Promise<void> {
    if (!existsSync(this.#directory)) return;
    try {
      await this.#document().replica.flush();
      await (await this.open()).collectGarbage();
    } catch (cause) {
      if (!(cause instanceof AspenError)) throw cause;
      const problem = `the changes are stored, but replaced values cannot be removed from ${this.#directory}`;
      throw new AspenError(cause.code, `${problem}: ${cause.message}`, { cause });
    }
  }

  async close(): Promise<void> {
    // A failure to open the store is ignored here, because the call that needed the store has already reported it.
    await (await this.#store?.catch(() => undefined))?.close();
    this.#store = undefined;
  }

  *#references(): Generator<{ readonly hash: string; readonly format: "raw" }> {
    const { set } = this.#document().replica;
    for (const { hash, position, isHidden } of set.largeValues()) {
      if (!isHidden || !set.blobs.isMissing(position)) yield { hash, format: "raw" };
    }
  }
}
