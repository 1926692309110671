/**
 * Builds the two files of a blob: the data file, and the "outboard" file with its hash tree. Worker threads hash each
 * span (16 MiB) of the data as soon as it is written. The layout of the tree depends on the total size, which is not
 * known yet, so the subtrees of the spans are first stored back to back, and moved to their places at the end.
 */
import { constants, type FileHandle } from "node:fs/promises";
import { assert } from "@aspenjs/runtime/internal";
import { copyFile, open, PRIVATE_FILE_MODE, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { EarlySyncs } from "@aspenjs/runtime/internal/output";
import { type Blake3, PAIR_BYTES } from "../../blake3/blake3.ts";
import { outboardBytesOf } from "../../tree/geometry.ts";
import { joinSpans, SPAN_BYTES, SPAN_GROUPS, type HashedSpan } from "../../tree/span.ts";
import type { StoreThreads } from "../workers/store-threads.ts";
import { readFully, writeFully } from "./file-access.ts";

/**
 * The size of the hash subtree of one span (16 MiB of content). Until the total size is known, these subtrees are
 * stored back to back, without room for the tree nodes above them.
 */
const SPAN_PAIRS_BYTES = (SPAN_GROUPS - 1) * PAIR_BYTES;
/** How many spans may be queued for each hashing thread before the writer has to wait. */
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

  /** Creates a builder that owns the open data file. It closes that file if it cannot create the outboard file. */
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

  /** Tells the builder that the data file has grown to this length, and starts hashing the spans that are complete. */
  async extendTo(byteLength: number): Promise<void> {
    this.#byteLength = byteLength;
    while ((this.#startedSpans + 1) * SPAN_BYTES <= byteLength) await this.#startSpan(SPAN_BYTES);
  }

  /** Hashes the rest of the data, makes both files durable, and returns the hash of the content. */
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
    // Only the topmost pair of hashes is needed again. Keeping the whole tree of a large blob would fill the memory.
    this.#spans[span] = { value, pairs: pairs.slice(0, PAIR_BYTES) };
  }

  /**
   * Moves the hash subtree of each span to its final place in the outboard file, which leaves room for the nodes above
   * the spans. All move towards the end, so the last goes first and none is overwritten.
   */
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

/** Copies a file, as a copy-on-write clone where the file system supports that. */
export async function copyContent(source: string, target: string): Promise<void> {
  await copyFile(source, target, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
}

/**
 * Syncs a file. Windows refuses that for a file that is open only for reading, as one that is added by reference is.
 * That error is ignored, because such a file belongs to the user.
 */
async function syncUnlessReadOnly(file: FileHandle): Promise<void> {
  try {
    await file.datasync();
  } catch (error) {
    if (process.platform !== "win32" || systemErrorCode(error) !== "EPERM") throw error;
  }
}
