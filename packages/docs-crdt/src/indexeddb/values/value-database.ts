/// <reference lib="dom" />
/** The database of a document's large values: one object store with the bytes of each value under its hash. */
import { AspenError } from "@aspenjs/runtime";
import { deleteDatabase, unlessClosed } from "../database.ts";
import { storageError } from "../storage-errors.ts";
import { withValueLock } from "./value-lock.ts";

const VERSION = 1;
const VALUES = "values";

/** Returns the name of the database for large values. The Web Lock that guards their removal has the same name. */
export function valueDatabaseName(documentDatabase: string): string {
  return `${documentDatabase}:values`;
}

/**
 * Removes a document and then its large values. Replicas that have them open close their connections. The lock keeps a
 * new replica of the same name from adding a value in between.
 */
export async function deleteWithValues(documentDatabase: string, deleteDocument: () => Promise<void>): Promise<void> {
  const name = valueDatabaseName(documentDatabase);
  await withValueLock(name, "exclusive", async () => {
    await deleteDocument();
    await deleteDatabase(name);
  });
}

export class ValueDatabase {
  readonly #name: string;
  #opening: Promise<IDBDatabase> | undefined;
  #closed: { readonly reason: unknown } | undefined;

  /** The database is opened only by the first transaction. */
  constructor(name: string) {
    this.#name = name;
  }

  /**
   * Runs one transaction, and resolves when it is complete, which for a write means durable.
   * @param work makes the requests, and returns a function that gives the result in the end
   * @param options `hasLaterRequests` keeps the transaction open for requests that callbacks make
   */
  async transact<Result>(
    mode: IDBTransactionMode,
    work: (values: IDBObjectStore) => () => Result,
    { hasLaterRequests = false } = {},
  ): Promise<Result> {
    if (this.#closed !== undefined) throw this.#closed.reason;
    try {
      const database = await (this.#opening ??= this.#open());
      const transaction = database.transaction(VALUES, mode, { durability: "strict" });
      const result = work(transaction.objectStore(VALUES));
      // Without an explicit commit, a frozen tab would keep its transaction open, and block all other tabs (DI5).
      if (!hasLaterRequests) transaction.commit();
      await unlessClosed(database, (resolve, reject) => {
        transaction.oncomplete = resolve;
        // Prefer the error of the failed request, because Chromium gives the transaction a less exact one.
        let failure: DOMException | null = null;
        transaction.onerror = ({ target }) => {
          if (target instanceof IDBRequest && target.error?.name !== "AbortError") failure ??= target.error;
        };
        transaction.onabort = () =>
          reject(failure ?? transaction.error ?? new DOMException("it was aborted", "AbortError"));
      });
      return result();
    } catch (error) {
      // The next call reconnects, because the connection may be broken, as in Safari after a time in the background.
      this.#disconnect();
      throw valueError(error);
    }
  }

  /** Closes the database. Running transactions finish, and later ones reject with `reason`. */
  close(reason: unknown): void {
    this.#closed = { reason };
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
    // A failure to open is ignored here, because the callers of `transact` have received it.
    this.#opening?.then((database) => database.close()).catch(() => {});
    this.#opening = undefined;
  }
}

export function resultOf<Result>(start: () => IDBRequest<Result>): Promise<Result> {
  return new Promise<Result>((resolve, reject) => {
    const request = start();
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new DOMException("it has failed", "UnknownError"));
  }).catch((error: unknown) => {
    throw valueError(error);
  });
}

function valueError(cause: unknown): AspenError {
  // Chromium keeps large records in files of their own, and reports with this name that one is gone.
  const isLost = cause instanceof DOMException && cause.name === "NotReadableError";
  return isLost ? new AspenError("corrupt", "the browser has lost the value", { cause }) : storageError(cause);
}
