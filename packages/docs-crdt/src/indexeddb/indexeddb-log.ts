/// <reference lib="dom" />
/**
 * Stores the log and the segments of a replica in IndexedDB. A record is appended only if no record or segment has its
 * sequence number, so two tabs can never both commit the same step (DI2 of SPEC.md).
 */
import type { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { NO_BYTES } from "../rows/byte-order.ts";
import { blobBody, bytesBody } from "./blob-body.ts";
import { RECORDS, SEGMENTS, type Database } from "./database.ts";
import type { LogContents, LogRecord, LogStorage, NewSegment, Span, StoredSegment } from "./log/log-storage.ts";
import { damagedError, storageError } from "./storage-errors.ts";

/** While a segment is written, its blocks are moved into a Blob in groups of this many, to free the page's memory. */
const PART_BLOCKS = 8;

export class IndexedDbLog implements LogStorage {
  readonly #database: Database;

  constructor(database: Database) {
    this.#database = database;
  }

  readSpans(after: number): Promise<LogContents<Span>> {
    return this.#read(after, async (segments) => (await resultOf(segments.getAllKeys())).map(spanOf));
  }

  readSegments(after: number): Promise<LogContents<StoredSegment>> {
    return this.#read(after, (segments) => readAll(segments, undefined, (key, value) => segmentOf(spanOf(key), value)));
  }

  /**
   * Appends a record, or returns false if its sequence number is taken. If a segment covers that number, the record is
   * still stored, which is harmless: readers ignore it, and the next segment removes it.
   */
  async append({ sequence, bytes }: LogRecord): Promise<boolean> {
    let isTaken = false;
    try {
      return await this.#database.transact("readwrite", (transaction) => {
        const keys = transaction.objectStore(SEGMENTS).getAllKeys();
        const adding = transaction.objectStore(RECORDS).add(bytes, sequence);
        adding.addEventListener("error", (event) => {
          isTaken = adding.error?.name === "ConstraintError";
          if (isTaken) event.preventDefault();
        });
        return () => !isTaken && keys.result.every((key) => spanOf(key).last < sequence);
      });
    } catch (error) {
      // Some browsers abort a transaction after `commit()` even if its error was handled, so a conflict can end here.
      if (isTaken || (isError(error) && error.name === "ConstraintError")) return false;
      throw storageError(error);
    }
  }

  newSegment(): NewSegment {
    const parts: Blob[] = [];
    const blocks: Uint8Array[] = [];
    const endPart = (): void => void parts.push(new Blob(blocks.splice(0) as BlobPart[]));
    return {
      append(block) {
        if (blocks.push(block) === PART_BLOCKS) endPart();
      },
      commit: async (span, index, replaced) => {
        endPart();
        const body = new Blob(parts);
        try {
          await this.#putSegment(span, { index, body }, replaced);
        } catch (error) {
          const failure = storageError(error);
          if (failure.code !== "unavailable") throw failure;
          // Private windows of some browsers cannot store Blobs, so try again with plain bytes.
          const bytes = await blobBody(body).read(0, body.size);
          await this.#putSegment(span, { index, body: bytes }, replaced).catch(rethrow);
        }
      },
    };
  }

  onLoss(listener: (error: AspenError) => void): void {
    this.#database.onLoss(listener);
  }

  close(): void {
    this.#database.close();
  }

  #putSegment({ first, last }: Span, value: object, replaced: readonly Span[]): Promise<void> {
    return this.#database.transact("readwrite", (transaction) => {
      const records = transaction.objectStore(RECORDS);
      const segments = transaction.objectStore(SEGMENTS);
      segments.put(value, [first, last]);
      for (const span of replaced) segments.delete([span.first, span.last]);
      records.delete(IDBKeyRange.upperBound(last));
      records.put(NO_BYTES, last);
      return () => {};
    });
  }

  #read<Segment extends Span>(
    after: number,
    readSegments: (segments: IDBObjectStore) => Promise<Segment[]>,
  ): Promise<LogContents<Segment>> {
    const reading = this.#database.transact("readonly", (transaction) => {
      const results = Promise.all([
        readSegments(transaction.objectStore(SEGMENTS)),
        readAll(transaction.objectStore(RECORDS), IDBKeyRange.lowerBound(after, true), recordOf),
      ]);
      // This only prevents an unhandled rejection. If the transaction is aborted, its own error is reported.
      results.catch(() => {});
      return () => results;
    });
    return reading.then(([segments, records]) => ({ segments, records }), rethrow);
  }
}

async function readAll<Item>(
  store: IDBObjectStore,
  range: IDBKeyRange | undefined,
  itemOf: (key: unknown, value: unknown) => Item,
): Promise<Item[]> {
  const [keys, values] = await Promise.all([
    resultOf(store.getAllKeys(range)),
    resultOf<unknown[]>(store.getAll(range)),
  ]);
  return keys.map((key, index) => itemOf(key, values[index]));
}

/**
 * Waits for the request itself, not for its transaction. Chromium keeps values above 64 KiB in files, and may deliver
 * them after the transaction has completed.
 */
function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.addEventListener("success", () => resolve(request.result));
    request.addEventListener("error", () => reject(storageError(request.error)));
  });
}

function rethrow(error: unknown): never {
  throw storageError(error);
}

function recordOf(sequence: unknown, bytes: unknown): LogRecord {
  if (isSequence(sequence) && bytes instanceof Uint8Array) return { sequence, bytes };
  throw damagedError("a record is malformed");
}

function spanOf(key: unknown): Span {
  const [first, last] = Array.isArray(key) ? (key as unknown[]) : [];
  if (isSequence(first) && isSequence(last) && first <= last) return { first, last };
  throw damagedError("the key of a segment is malformed");
}

function segmentOf(span: Span, value: unknown): StoredSegment {
  const { index, body } = (value ?? {}) as { readonly index?: unknown; readonly body?: unknown };
  if (index instanceof Uint8Array && body instanceof Blob) return { ...span, index, body: blobBody(body) };
  if (index instanceof Uint8Array && body instanceof Uint8Array) return { ...span, index, body: bytesBody(body) };
  throw damagedError("a segment is malformed");
}

function isSequence(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 1;
}
