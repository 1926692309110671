/// <reference lib="dom" />
/**
 * Stores the large values of a document in IndexedDB, for all tabs. Every read verifies the value's hash (DV1 of
 * SPEC.md), and a lock keeps garbage collection from removing a value whose entry is still being written (DV2).
 */
import { Blake3, BlobHasher, limits } from "@aspenjs/blobs/internal";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex } from "@aspenjs/runtime/internal";
import type { ValueStore } from "../../ports/value-store.ts";
import { resultOf, ValueDatabase, valueDatabaseName } from "./value-database.ts";
import { withValueLock } from "./value-lock.ts";

export class IndexedDbValues implements ValueStore {
  readonly #name: string;
  readonly #database: ValueDatabase;
  /** Is called when a value has been added. */
  onAdded: () => void = () => {};

  constructor(documentDatabase: string) {
    this.#name = valueDatabaseName(documentDatabase);
    this.#database = new ValueDatabase(this.#name);
  }

  async add(bytes: Uint8Array): Promise<{ readonly hash: string }> {
    const { readBytesMax: max } = limits;
    if (bytes.byteLength > max) {
      const message = `a value in a page has at most ${max} bytes: divide it between several keys`;
      throw new AspenError("value_too_large", message, { details: { size: bytes.byteLength, max } });
    }
    // The bytes are copied because the caller may change them, and IndexedDB would store a view's whole buffer.
    const copy = new Uint8Array(bytes);
    const hash = hashOf(copy);
    await this.#database.transact("readwrite", (values) => {
      values.put(copy, hash);
      return () => {};
    });
    this.onAdded();
    return { hash };
  }

  /** Reads a value and verifies its hash. Damaged content is removed, so that it is fetched again (DV1). */
  async read(hash: string): Promise<Uint8Array> {
    let stored: unknown;
    try {
      stored = await this.#database.transact("readonly", (values) => {
        const request = values.get(hash);
        // Chromium may deliver a large value only after the transaction is complete, so wait for a pending request.
        return (): unknown => (request.readyState === "pending" ? resultOf(() => request) : settledResult(request));
      });
    } catch (error) {
      if (!AspenError.isCode(error, "corrupt")) throw error;
      // The record is deleted without a second check, because a failed read would abort the deleting transaction.
      await this.#database.transact("readwrite", (values) => {
        values.delete(hash);
        return () => {};
      });
      throw missingError("it was damaged");
    }
    if (isContentOf(hash, stored)) return stored;
    if (stored === undefined) throw missingError("it has not arrived yet, or the browser has removed it");
    await this.#removeDamaged(hash);
    throw missingError("it was damaged");
  }

  has(hash: string): Promise<boolean> {
    return this.#database.transact("readonly", (values) => {
      const request = values.getKey(hash);
      return () => request.result !== undefined;
    });
  }

  async protect<Result>(work: () => Promise<Result>): Promise<Result> {
    return await withValueLock(this.#name, "shared", work);
  }

  /**
   * Removes all values that are not needed. It does nothing while a tab is between adding a value and storing its
   * entry, because that value would look unused (DV2).
   * @param findNeeded returns the hashes to keep. It is called under the lock, when no tab can add a value
   * @returns false if the lock was not free
   */
  async keepOnly(findNeeded: () => Promise<ReadonlySet<string>>): Promise<boolean> {
    // This does not wait for the lock, because a queued exclusive request would hold up all writes behind it for as
    // long as the slowest tab takes.
    return await navigator.locks.request(this.#name, { ifAvailable: true }, async (lock) => {
      if (lock === null) return false;
      const stored = await this.#database.transact("readonly", (values) => {
        const request = values.getAllKeys();
        return () => request.result as string[];
      });
      if (stored.length === 0) return true;
      const needed = await findNeeded();
      const garbage = stored.filter((hash) => !needed.has(hash));
      if (garbage.length === 0) return true;
      return await this.#database.transact("readwrite", (values) => {
        for (const hash of garbage) values.delete(hash);
        return () => true;
      });
    });
  }

  close(reason: unknown): void {
    this.onAdded = () => {};
    this.#database.close(reason);
  }

  /** Removes a damaged value after checking it again, because another tab may have stored the right content since. */
  #removeDamaged(hash: string): Promise<void> {
    const remove = (values: IDBObjectStore): (() => void) => {
      const request = values.get(hash);
      request.onsuccess = () => {
        if (!isContentOf(hash, request.result)) values.delete(hash);
      };
      return () => {};
    };
    return this.#database.transact("readwrite", remove, { hasLaterRequests: true });
  }
}

function settledResult({ error, result }: IDBRequest<unknown>): unknown {
  if (error instanceof DOMException) throw error;
  return result;
}

function missingError(why: string): AspenError {
  const remedy = "syncDocument fetches it if a peer has it, and waitForContent waits for that";
  return new AspenError("not_found", `this copy lacks the content of the value (${why}): ${remedy}`);
}

function isContentOf(hash: string, stored: unknown): stored is Uint8Array {
  return stored instanceof Uint8Array && hashOf(stored) === hash;
}

function hashOf(bytes: Uint8Array): string {
  const hasher = new BlobHasher(new Blake3());
  hasher.update(bytes);
  return bytesToHex(hasher.finish().hash);
}
