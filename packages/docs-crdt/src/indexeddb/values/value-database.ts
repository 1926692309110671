/// <reference lib="dom" />
/** The database of a document's large values: one object store with the bytes of each value under its hash. */
import { AspenError } from "@aspenjs/api";

const VERSION = 1;
const VALUES = "values";

/** Also the name of the lock that keeps the removal of values away from writes. */
export function valueDatabaseName(documentDatabase: string): string {
  return `${documentDatabase}:values`;
}

/** Removes the large values of a document. Copies that have them open close their connections. */
export function deleteValues(documentDatabase: string): Promise<void> {
  return resultOf(() => indexedDB.deleteDatabase(valueDatabaseName(documentDatabase))).then(() => {});
}

export class ValueDatabase {
  readonly #name: string;
  #opening: Promise<IDBDatabase> | undefined;
  #isClosed = false;

  /** Opens nothing yet. */
  constructor(name: string) {
    this.#name = name;
  }

  /**
   * Runs one transaction, and resolves when it is complete, which for a write means durable.
   * @param work makes the requests, and returns a function that gives the result in the end
   */
  async transact<Result>(mode: IDBTransactionMode, work: (values: IDBObjectStore) => () => Result): Promise<Result> {
    if (this.#isClosed) throw new AspenError("shutting_down", "the document is closed");
    try {
      const database = await (this.#opening ??= this.#open());
      const transaction = database.transaction(VALUES, mode, { durability: "strict" });
      const result = work(transaction.objectStore(VALUES));
      await new Promise((resolve, reject) => {
        transaction.oncomplete = resolve;
        transaction.onabort = () => reject(transaction.error ?? new DOMException("it was aborted", "AbortError"));
      });
      return result();
    } catch (error) {
      // The connection may be broken, as it is in Safari after the page was in the background.
      this.#disconnect();
      throw storageError(error);
    }
  }

  /** Transactions that have begun run to their end. */
  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  async #open(): Promise<IDBDatabase> {
    const database = await resultOf(() => {
      const request = indexedDB.open(this.#name, VERSION);
      request.onupgradeneeded = () => request.result.createObjectStore(VALUES);
      return request;
    });
    // The database is being deleted, or the browser has cleared it. Reads then find that their values are gone.
    database.onversionchange = () => this.#disconnect();
    database.onclose = () => this.#disconnect();
    return database;
  }

  #disconnect(): void {
    // A failure to open has gone to the callers of `transact`.
    this.#opening?.then((database) => database.close()).catch(() => {});
    this.#opening = undefined;
  }
}

function resultOf<Result>(start: () => IDBRequest<Result>): Promise<Result> {
  return new Promise<Result>((resolve, reject) => {
    const request = start();
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new DOMException("it has failed", "UnknownError"));
  }).catch((error: unknown) => {
    throw storageError(error);
  });
}

function storageError(cause: unknown): unknown {
  if (!(cause instanceof DOMException)) return cause;
  if (cause.name === "QuotaExceededError") {
    const remedy = "delete large values or other data of this site, or free space on the device";
    return new AspenError("disk_full", `the browser has no room for the value: ${remedy}`, { cause });
  }
  if (cause.name === "VersionError") {
    return new AspenError("unsupported", "a newer release stored these values: reload the page", { cause });
  }
  // Chromium keeps large records in files of their own, and reports with this name that one is gone.
  if (cause.name === "NotReadableError") return new AspenError("corrupt", "the browser has lost the value", { cause });
  const message = `the browser's storage for large values has failed (${cause.name}: ${cause.message}): try again`;
  return new AspenError("unavailable", message, { cause });
}
