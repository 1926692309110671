/// <reference lib="dom" />
/**
 * The IndexedDB connection of one replica. A lost connection is reopened only to the same replica: if the database was
 * deleted or recreated, all calls fail (DI6 of SPEC.md).
 */
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { newerFormatError, removedError, storageError } from "./storage-errors.ts";

/** The version of the stored format, which is also the IndexedDB version of the database. */
const FORMAT = 1;
export const RECORDS = "records";
export const SEGMENTS = "segments";
/**
 * Each database has an empty object store whose name is this prefix and a random id. It distinguishes the database from
 * one that is created later under the same name.
 */
const REPLICA_ID_PREFIX = "copy ";
const BLOCKED_MS_MAX = 10_000;

export class Database {
  readonly #name: string;
  readonly #replicaId: string;
  #connection: IDBDatabase;
  #reconnecting: Promise<void> | undefined;
  #end: AspenError | undefined;
  #onLoss: ((error: AspenError) => void) | undefined;

  private constructor(connection: IDBDatabase) {
    this.#name = connection.name;
    this.#replicaId = replicaIdOf(connection);
    this.#connection = this.#watched(connection);
  }

  /** @throws AspenError `not_found` if the database is missing and may not be created */
  static async open(name: string, mayCreate: boolean): Promise<Database> {
    return new Database(await connect(name, mayCreate));
  }

  onLoss(listener: (error: AspenError) => void): void {
    this.#onLoss = listener;
    if (this.#end !== undefined) listener(this.#end);
  }

  /**
   * Runs a transaction that needs nothing more of this tab once it has started, so that a frozen tab blocks no other.
   * @param start makes all requests, and returns a function that reads their results
   * @throws the error of the browser, or an `AspenError` if the database is gone
   */
  async transact<Result>(
    mode: IDBTransactionMode,
    start: (transaction: IDBTransaction) => () => Result | Promise<Result>,
  ): Promise<Result> {
    const transaction = this.#begin(mode) ?? (await this.#beginAgain(mode));
    try {
      return await unlessClosed<Result>(transaction.db, (resolve, reject) => {
        transaction.addEventListener("abort", () =>
          reject(transaction.error ?? new Error("a transaction was aborted")),
        );
        const finish = startOrAbort(transaction, start);
        transaction.addEventListener("complete", () => resolve(Promise.resolve().then(finish)));
        transaction.commit();
      });
    } catch (error) {
      // A browser that clears its storage aborts the transactions first. Reconnecting reports the deletion instead.
      if (this.#begin("readonly") === undefined) await this.#reconnect();
      throw error;
    }
  }

  close(): void {
    this.#end ??= new AspenError("shutting_down", "the document is closed");
    this.#connection.close();
  }

  /** Begins a transaction, or returns `undefined` if the connection is closed. */
  #begin(mode: IDBTransactionMode): IDBTransaction | undefined {
    try {
      return this.#connection.transaction([RECORDS, SEGMENTS], mode, { durability: "strict" });
    } catch (error) {
      if (isError(error) && error.name === "InvalidStateError") return undefined;
      throw error;
    }
  }

  async #beginAgain(mode: IDBTransactionMode): Promise<IDBTransaction> {
    await this.#reconnect();
    return this.#connection.transaction([RECORDS, SEGMENTS], mode, { durability: "strict" });
  }

  /** Opens the connection again. Browsers also close connections whose data is intact, as when a tab is suspended. */
  #reconnect(): Promise<void> {
    if (this.#end !== undefined) return Promise.reject(this.#end);
    return (this.#reconnecting ??= this.#connectAgain().finally(() => (this.#reconnecting = undefined)));
  }

  async #connectAgain(): Promise<void> {
    try {
      this.#connection = this.#watched(await connect(this.#name, false));
      if (replicaIdOf(this.#connection) !== this.#replicaId) throw removedError();
    } catch (error) {
      const failure = storageError(error);
      if (failure.code === "unavailable") throw failure;
      this.#lose(failure);
    }
    if (this.#end === undefined) return;
    this.#connection.close();
    throw this.#end;
  }

  #watched(connection: IDBDatabase): IDBDatabase {
    connection.addEventListener("versionchange", ({ newVersion }) => {
      this.#lose(newVersion === null ? removedError() : newerFormatError());
    });
    connection.addEventListener("close", () => this.#reconnectUntilKnown());
    return connection;
  }

  /**
   * Retries reconnecting until it succeeds or the database is known to be gone, which `onLoss` reports. Without the
   * retries, an idle tab would never find out whether its replica still exists.
   */
  #reconnectUntilKnown(): void {
    const closed = this.#connection;
    this.#reconnect().catch(() => {
      if (this.#end !== undefined) return;
      setTimeout(() => {
        if (this.#connection === closed) this.#reconnectUntilKnown();
      }, limits.retryMsMin);
    });
  }

  #lose(error: AspenError): void {
    this.#connection.close();
    if (this.#end !== undefined) return;
    this.#end = error;
    this.#onLoss?.(error);
  }
}

/**
 * Waits for a transaction, and rejects if the connection closes first. When Chromium closes a connection by force, its
 * transactions may get no event at all.
 */
export async function unlessClosed<Result>(
  connection: IDBDatabase,
  start: (resolve: (result: Result | Promise<Result>) => void, reject: (error: unknown) => void) => void,
): Promise<Result> {
  const closed = Promise.withResolvers<never>();
  const onClose = (): void => closed.reject(new DOMException("the connection was closed", "AbortError"));
  connection.addEventListener("close", onClose);
  try {
    return await Promise.race([new Promise<Result>(start), closed.promise]);
  } finally {
    connection.removeEventListener("close", onClose);
  }
}

export function deleteDatabase(name: string): Promise<void> {
  return new Promise<void>((resolve, reject) => {
    const request = indexedDB.deleteDatabase(name);
    const blocked =
      "another tab has the document open and does not respond. The document is deleted when that tab closes";
    const timer = setTimeout(() => reject(new AspenError("timeout", blocked)), BLOCKED_MS_MAX);
    for (const type of ["success", "error"]) request.addEventListener(type, () => clearTimeout(timer));
    request.addEventListener("success", () => resolve());
    request.addEventListener("error", () => reject(storageError(request.error)));
  }).catch((error: unknown) => Promise.reject(storageError(error)));
}

/** Calls `start`, and aborts the transaction if it throws, so that its earlier requests are not committed alone. */
function startOrAbort<Result>(transaction: IDBTransaction, start: (transaction: IDBTransaction) => Result): Result {
  try {
    return start(transaction);
  } catch (error) {
    transaction.abort();
    throw error;
  }
}

function connect(name: string, mayCreate: boolean): Promise<IDBDatabase> {
  return new Promise<IDBDatabase>((resolve, reject) => {
    const request = indexedDB.open(name, FORMAT);
    request.addEventListener("upgradeneeded", () => {
      if (mayCreate) {
        for (const store of [RECORDS, SEGMENTS, REPLICA_ID_PREFIX + crypto.randomUUID()]) {
          request.result.createObjectStore(store);
        }
        return;
      }
      reject(removedError());
      request.transaction?.abort();
    });
    request.addEventListener("success", () => resolve(request.result));
    request.addEventListener("error", (event) => {
      // Without this, Firefox would also report the failure as an uncaught error.
      event.preventDefault();
      reject(storageError(request.error));
    });
  }).catch((error: unknown) => Promise.reject(storageError(error)));
}

function replicaIdOf({ objectStoreNames }: IDBDatabase): string {
  return Array.from(objectStoreNames).find((name) => name.startsWith(REPLICA_ID_PREFIX)) ?? "";
}
