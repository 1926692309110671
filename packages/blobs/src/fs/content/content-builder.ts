/**
 * Builds the two files of a blob. Threads hash each span of the data as soon as it is written.
 */
import { constants, copyFile, open, type FileHandle } from "node:fs/promises";
import { assert } from "@aspenjs/runtime/internal";
import { PRIVATE_FILE_MODE, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { EarlySyncs } from "@aspenjs/runtime/internal/output";
import { type Blake3, PAIR_BYTES } from "../../blake3/blake3.ts";
import { outboardBytesOf } from "../../tree/geometry.ts";
import { joinSpans, SPAN_BYTES, SPAN_GROUPS, type HashedSpan } from "../../tree/span.ts";
import type { StoreThreads } from "../workers/store-threads.ts";
import { readFully, writeFully } from "./file-access.ts";

/** Until the size is known, the pairs of the spans are stored without gaps for the tree nodes above them. */
const SPAN_PAIRS_BYTES = (SPAN_GROUPS - 1) * PAIR_BYTES;
/** Spans that wait for a thread, for each thread. Beyond that, the writer waits. */
const WAITING_PER_THREAD = 2;

export interface BuilderTools {
  readonly blake3: Blake3;
  readonly threads: StoreThreads;
}

export class ContentBuilder {
  readonly #tools: BuilderTools;
  readonly #data: FileHandle;
  readonly #outboard: FileHandle;
  readonly #syncs: EarlySyncs;
  readonly #spans: HashedSpan[] = [];
  readonly #hashing = new Set<Promise<void>>();
  #failure: { readonly error: unknown } | undefined;
  #startedSpans = 0;
  #byteLength = 0;

  constructor(tools: BuilderTools, data: FileHandle, outboard: FileHandle) {
    this.#tools = tools;
    this.#data = data;
    this.#outboard = outboard;
    this.#syncs = new EarlySyncs(data);
  }

  static async create(tools: BuilderTools, dataPath: string, outboardPath: string): Promise<ContentBuilder> {
    return ContentBuilder.over(tools, await open(dataPath, "wx+", PRIVATE_FILE_MODE), outboardPath);
  }

  /** Takes over the open data file, even when it fails. */
  static async over(tools: BuilderTools, data: FileHandle, outboardPath: string): Promise<ContentBuilder> {
    try {
      return new ContentBuilder(tools, data, await open(outboardPath, "wx+", PRIVATE_FILE_MODE));
    } catch (error) {
      await data.close();
      throw error;
    }
  }

  async append(bytes: Uint8Array): Promise<void> {
    await writeFully(this.#data, this.#byteLength, [bytes]);
    this.#syncs.noteWritten(bytes.byteLength);
    await this.extendTo(this.#byteLength + bytes.byteLength);
  }

  /** Reports that the data file has grown to this length. */
  async extendTo(byteLength: number): Promise<void> {
    this.#byteLength = byteLength;
    while ((this.#startedSpans + 1) * SPAN_BYTES <= byteLength) await this.#startSpan(SPAN_BYTES);
  }

  /** Hashes the rest, and makes both files durable. @returns the hash */
  async finish(): Promise<Uint8Array> {
    const restBytes = this.#byteLength - this.#startedSpans * SPAN_BYTES;
    if (restBytes > 0) await this.#startSpan(restBytes);
    await Promise.all(this.#hashing);
    this.#checkFailure();
    const { blake3 } = this.#tools;
    const spanPlaces: number[] = [];
    const upperPairs: { readonly pairIndex: number; readonly pair: Uint8Array }[] = [];
    const hash = joinSpans(blake3, this.#byteLength, this.#spans, {
      onPair: (pairIndex, pair) => void upperPairs.push({ pairIndex, pair }),
      onSpan: (span, pairIndex) => void (spanPlaces[span] = pairIndex),
    });
    await this.#placeSpans(spanPlaces);
    for (const { pairIndex, pair } of upperPairs) await writeFully(this.#outboard, pairIndex * PAIR_BYTES, [pair]);
    await this.#syncs.finish();
    await Promise.all([syncUnlessReadOnly(this.#data), this.#outboard.datasync()]);
    await this.close();
    return hash;
  }

  async close(): Promise<void> {
    await Promise.all(this.#hashing);
    await Promise.all([this.#data.close(), this.#outboard.close()]);
  }

  async #startSpan(byteLength: number): Promise<void> {
    const span = this.#startedSpans;
    this.#startedSpans += 1;
    const hashing = this.#hashSpan(span, byteLength)
      .catch((error: unknown) => void (this.#failure ??= { error }))
      .finally(() => this.#hashing.delete(hashing));
    this.#hashing.add(hashing);
    if (this.#hashing.size > this.#tools.threads.threadCount * WAITING_PER_THREAD) await Promise.race(this.#hashing);
    this.#checkFailure();
  }

  #checkFailure(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async #hashSpan(span: number, byteLength: number): Promise<void> {
    const offset = span * SPAN_BYTES;
    const { value, pairs } = await this.#tools.threads.hash({ descriptor: this.#data.fd, offset, byteLength });
    await writeFully(this.#outboard, span * SPAN_PAIRS_BYTES, [pairs]);
    // Only the topmost pair is needed again: the outboard of a large blob would fill the memory.
    this.#spans[span] = { value, pairs: pairs.slice(0, PAIR_BYTES) };
  }

  /** Makes room for the tree nodes above the spans: every span moves towards the end, the last one first. */
  async #placeSpans(places: readonly number[]): Promise<void> {
    const outboardBytes = outboardBytesOf(this.#byteLength);
    for (let span = places.length - 1; span >= 0; span -= 1) {
      const target = (places[span] ?? 0) * PAIR_BYTES;
      const source = span * SPAN_PAIRS_BYTES;
      assert(target >= source, "a span never moves forward");
      if (target === source) continue;
      const pairs = new Uint8Array(Math.min(SPAN_PAIRS_BYTES, outboardBytes - target));
      await readFully(this.#outboard, source, [pairs]);
      await writeFully(this.#outboard, target, [pairs]);
    }
  }
}

/** Shares the blocks of the file where the file system can do that. */
export async function copyContent(source: string, target: string): Promise<void> {
  await copyFile(source, target, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
}

/** Windows refuses to sync a file that is open only for reading, as a referenced one is. Its content is the user's. */
async function syncUnlessReadOnly(file: FileHandle): Promise<void> {
  try {
    await file.datasync();
  } catch (error) {
    if (process.platform !== "win32" || systemErrorCode(error) !== "EPERM") throw error;
  }
}
