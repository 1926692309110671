/**
 * Writes key-value pairs in concurrent batches.
 *
 * IB1  For each key, the last line wins: a batch waits until no other batch in flight has one of its keys.
 * IB2  At most `concurrency` batches are in flight, each limited in pairs and bytes, and reading waits for them. Memory is
 *      bounded for any source.
 * IB3  When `run` returns, no batch is in flight, and every line up to `writtenThrough` has been written.
 * IB4  A large value in parts, or the value of a blob key, is written alone, after the batches before it, and is streamed from its lines.
 */
import { limits as apiLimits, type KeyValuePair } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../../limits.ts";
import type { Line, OverlongLine } from "../../../terminal/line-reader.ts";
import { isBlobKey, putBlob, type ImportTarget } from "./blob-keys.ts";
import { LargeValueLines } from "./large-value-lines.ts";
import { lineRecords } from "./source/line-records.ts";
import {
  NOTHING_LOST,
  tallied,
  type DatedPair,
  type ImportRecord,
  type RecordPlace,
  type Tally,
  type ValuePart,
} from "./source/import-record.ts";

export interface ImportProgress {
  /** The number of records written. It exceeds the number of keys if a key occurs several times. */
  readonly pairsWritten: number;
  /** Every line up to this number has been written. */
  readonly writtenThrough: number;
}

type ImportEnd =
  | { readonly kind: "complete" | "interrupted" }
  | { readonly kind: "badLine"; readonly line: number; readonly reason: string }
  | { readonly kind: "failed"; readonly error: AspenError };

export type ImportOutcome = ImportProgress & ImportEnd;

export interface ImporterOptions extends ImportTarget {
  readonly batchPairs: number;
  readonly concurrency: number;
  /** Aborting it stops the reading of records. The batches in flight are still completed. */
  readonly signal: AbortSignal;
  readonly onProgress?: (progress: ImportProgress) => void;
}

interface TimedPair extends KeyValuePair {
  readonly ttlMs: number;
}

/** Consecutive records that are written together. Of several records with the same key, only the last is kept. */
interface Batch {
  readonly pairs: Map<string, DatedPair | TimedPair>;
  bytes: number;
  records: number;
  /** How many of the records were left out, because their dates had passed at the write. */
  expired: number;
  lastLine: number;
  /** The line on which the next batch starts. If it equals `lastLine`, that line is only partly in this batch. */
  nextLine: number | undefined;
  endOffset: number;
  isWritten: boolean;
}

export class Importer {
  readonly #options: ImporterOptions;
  /** The batches that were sent, in the order of their lines, starting with the oldest that is not acknowledged yet. */
  readonly #sent: Batch[] = [];
  /** The write in flight for each key. */
  readonly #keysInFlight = new Map<string, Promise<void>>();
  readonly #inFlight = new Set<Promise<void>>();
  #batch = emptyBatch();
  /** The newest batch that has been written together with all batches before it. It marks how far the import is. */
  #lastWritten = emptyBatch();
  #lastRead = this.#lastWritten;
  #pairsWritten = 0;
  #failure: AspenError | undefined;
  #large: LargeValueLines | undefined;
  #tally = NOTHING_LOST;

  constructor(options: ImporterOptions) {
    this.#options = options;
  }

  get progress(): ImportProgress {
    const { lastLine, nextLine } = this.#lastWritten;
    return {
      pairsWritten: this.#pairsWritten,
      writtenThrough: nextLine === lastLine ? Math.max(0, lastLine - 1) : lastLine,
    };
  }

  get tally(): Tally {
    return this.#tally;
  }

  /** How many bytes of the source have been written, including those of a large value that is being uploaded. */
  get bytesDone(): number {
    return this.#large?.lastPlace.endOffset ?? this.#lastWritten.endOffset;
  }

  /** Imports lines in the JSON Lines format of `aspen kv export`. */
  run(lines: AsyncIterable<Line | OverlongLine>): Promise<ImportOutcome> {
    return this.runRecords(lineRecords(lines));
  }

  /** Imports the records. It rejects only because of a bug: an error of the cluster is returned in the outcome. */
  async runRecords(records: AsyncIterable<ImportRecord>): Promise<ImportOutcome> {
    const end = await this.#read(records);
    // The last, partly filled batch is sent even after an invalid record, so that all valid records before it are
    // written.
    if (this.#failure === undefined) await this.#send();
    await Promise.all(this.#inFlight);
    const outcome = this.#failure === undefined ? end : { kind: "failed" as const, error: this.#failure };
    return { ...this.progress, ...outcome };
  }

  async #read(records: AsyncIterable<ImportRecord>): Promise<ImportEnd> {
    const { signal, batchPairs } = this.#options;
    const iterator = records[Symbol.asyncIterator]();
    try {
      for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) {
        if (signal.aborted || this.#failure !== undefined) break;
        const { outcome, ...place } = next.value;
        if (outcome.kind === "bad") return { kind: "badLine", line: place.line, reason: outcome.reason };
        this.#tally = tallied(this.#tally, outcome);
        if (outcome.kind !== "pair" && outcome.kind !== "part") continue;
        if (outcome.kind === "part" || (isBlobKey(outcome.pair.key) && outcome.ttlMs === undefined)) {
          const first = outcome.kind === "part" ? outcome.part : onlyPart(outcome.pair);
          const end = await this.#writeLarge(first, place, iterator);
          if (end !== undefined) return end;
          continue;
        }
        const { pair, ttlMs } = outcome;
        this.#add(ttlMs === undefined ? pair : { ...pair, ttlMs }, place);
        const isFull = this.#batch.pairs.size >= batchPairs || this.#batch.bytes >= limits.importBatchBytesMax;
        if (isFull) await this.#send();
      }
    } finally {
      await iterator.return?.();
    }
    return { kind: signal.aborted ? "interrupted" : "complete" };
  }
  /**
   * Writes a large value on its own, after all earlier batches, and streams it from the lines of its parts (IB4).
   * @returns why the import must end, if it was interrupted or a part is invalid or missing
   */
  async #writeLarge(
    first: ValuePart,
    place: RecordPlace,
    records: AsyncIterator<ImportRecord>,
  ): Promise<ImportEnd | undefined> {
    const { signal } = this.#options;
    await this.#send();
    await Promise.all(this.#inFlight);
    if (this.#failure !== undefined) return undefined;
    const value = new LargeValueLines(first, place, records);
    this.#large = value;
    const { value: _value, offset: _offset, isDirectory = false, ...upload } = first;
    const batch = { ...emptyBatch(), records: 1 };
    try {
      // The date is compared after the upload, which has read all lines of the value.
      await unlessExpired(batch, putBlob(this.#options, { ...upload, isDirectory, source: value.content() }, signal));
    } catch (error) {
      if (signal.aborted) return { kind: "interrupted" };
      if (value.problem !== undefined) return { kind: "badLine", ...value.problem };
      if (!(error instanceof AspenError)) throw error;
      this.#failure ??= error;
      return undefined;
    } finally {
      this.#large = undefined;
    }
    ({ lastLine: batch.lastLine, endOffset: batch.endOffset } = value.lastPlace);
    this.#lastRead = batch;
    this.#sent.push(batch);
    this.#written(batch);
    return undefined;
  }

  #add(pair: DatedPair | TimedPair, place: RecordPlace): void {
    const batch = this.#batch;
    if (batch.records === 0) this.#lastRead.nextLine = place.line;
    this.#lastRead = batch;
    batch.pairs.set(pair.key, pair);
    batch.bytes += place.byteLength;
    batch.records += 1;
    batch.lastLine = place.lastLine;
    batch.endOffset = place.endOffset;
  }

  async #send(): Promise<void> {
    const batch = this.#batch;
    if (batch.records === 0) return;
    this.#batch = emptyBatch();
    await this.#waitForRoom(batch);
    if (this.#failure !== undefined) return;
    this.#sent.push(batch);
    const writing = this.#write(batch);
    this.#inFlight.add(writing);
    for (const key of batch.pairs.keys()) this.#keysInFlight.set(key, writing);
    const settled = (): void => {
      this.#inFlight.delete(writing);
      for (const key of batch.pairs.keys()) this.#keysInFlight.delete(key);
    };
    // `#write` rejects only because of a bug, which is reported where `#inFlight` is awaited.
    writing.then(settled, settled);
  }

  async #waitForRoom(batch: Batch): Promise<void> {
    while (this.#inFlight.size >= this.#options.concurrency) await Promise.race(this.#inFlight);
    for (const key of batch.pairs.keys()) await this.#keysInFlight.get(key);
  }

  /** Writes one batch. An error of the cluster is not thrown, but kept in `#failure`, which ends the import. */
  async #write(batch: Batch): Promise<void> {
    const { store } = this.#options;
    const pairs = [...batch.pairs.values()];
    const together = pairs.filter((pair) => !isWrittenAlone(pair));
    const writes: Promise<unknown>[] = pairs
      .filter(isWrittenAlone)
      .map((pair) => unlessExpired(batch, store.write({ kind: "set", ...pair })));
    if (together.length > 0) writes.push(store.write({ kind: "setMulti", pairs: together }));
    // Even if one write fails, the batch counts as in flight until all of its writes have ended.
    await Promise.allSettled(writes);
    try {
      await Promise.all(writes);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#failure ??= error;
      return;
    }
    this.#written(batch);
  }

  #written(batch: Batch): void {
    batch.isWritten = true;
    while (this.#sent[0]?.isWritten === true) this.#lastWritten = this.#sent.shift() ?? batch;
    this.#pairsWritten += batch.records - batch.expired;
    this.#tally = { ...this.#tally, expired: this.#tally.expired + batch.expired };
    this.#options.onProgress?.(this.progress);
  }
}

/** Awaits a write. If the store refuses it because the key's date has passed, the key counts as expired. */
async function unlessExpired(batch: Batch, write: Promise<unknown>): Promise<void> {
  try {
    await write;
  } catch (error) {
    const isExpired = error instanceof AspenError && error.details["reason"] === "expiresAtPassed";
    if (!isExpired) throw error;
    batch.expired += 1;
  }
}

/** Whether a pair needs a write of its own, because `setMulti` supports neither a time to live nor a large value. */
function isWrittenAlone(pair: DatedPair | TimedPair): boolean {
  return "ttlMs" in pair || "expiresAt" in pair || pair.value.byteLength > apiLimits.valueBytesMax;
}

function onlyPart(pair: DatedPair): ValuePart {
  return { ...pair, byteLength: pair.value.byteLength, offset: 0 };
}

function emptyBatch(): Batch {
  return {
    pairs: new Map(),
    bytes: 0,
    records: 0,
    expired: 0,
    lastLine: 0,
    nextLine: undefined,
    endOffset: 0,
    isWritten: false,
  };
}
