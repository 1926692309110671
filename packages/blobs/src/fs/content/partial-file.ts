import type { FileHandle } from "node:fs/promises";
import { open, PRIVATE_FILE_MODE } from "@aspenjs/runtime/internal/fs";
import { GROUP_BYTES, PAIR_BYTES } from "../../blake3/blake3.ts";
import type { PartialContent } from "../../ports/content-files.ts";
import { outboardBytesOf } from "../../tree/geometry.ts";
import type { VerifiedFrame } from "../../tree/slice-verifier.ts";
import { onDisk } from "../storage-error.ts";
import { readFully, writeFully } from "./file-access.ts";

/**
 * How many written hash pairs are remembered. It is enough for those near the root, which arrive with every response.
 */
const KNOWN_PAIRS_MAX = 4_096;

/**
 * The files of a blob whose content arrives in any order. The data file and the hash tree file have their final length
 * from the start, and missing parts read as zeros.
 */
export class PartialFile implements PartialContent {
  readonly byteLength: number;
  readonly #data: FileHandle;
  readonly #outboard: FileHandle;
  /** The indexes of the hash pairs that are in the file already, and need not be written again. */
  readonly #knownPairs = new Set<number>();
  /**
   * Caches the hash pairs of the last read. The next read mostly needs the same ones, which are scattered in the file.
   */
  #readPairs = new Map<number, Uint8Array>();

  private constructor(byteLength: number, data: FileHandle, outboard: FileHandle) {
    this.byteLength = byteLength;
    this.#data = data;
    this.#outboard = outboard;
  }

  static async open(byteLength: number, dataPath: string, outboardPath: string, isNew: boolean): Promise<PartialFile> {
    const flags = isNew ? "wx+" : "r+";
    const data = await open(dataPath, flags, PRIVATE_FILE_MODE);
    try {
      const outboard = await open(outboardPath, flags, PRIVATE_FILE_MODE);
      const file = new PartialFile(byteLength, data, outboard);
      await Promise.all([data.truncate(byteLength), outboard.truncate(outboardBytesOf(byteLength))]);
      return file;
    } catch (error) {
      await data.close();
      throw error;
    }
  }

  readData(offset: number, targets: readonly Uint8Array[]): Promise<void> {
    return readFully(this.#data, offset, targets);
  }

  async readPairs(pairIndexes: readonly number[], targets: readonly Uint8Array[]): Promise<void> {
    const known = this.#readPairs;
    const pairs = new Map(pairIndexes.map((index) => [index, known.get(index) ?? new Uint8Array(PAIR_BYTES)]));
    const missing = [...pairs].filter(([index]) => !known.has(index));
    const runs = runsOf(
      missing.map(([index]) => index),
      missing.map(([, pair]) => pair),
    );
    for (const { first, buffers } of runs) await readFully(this.#outboard, first * PAIR_BYTES, buffers);
    [...pairs.values()].forEach((pair, position) => targets[position]?.set(pair));
    if (this.#readPairs === known) this.#readPairs = pairs;
  }

  async write({ pairs, groups }: VerifiedFrame): Promise<void> {
    const newPairs = pairs.filter(({ pairIndex }) => !this.#knownPairs.has(pairIndex));
    const indexes = newPairs.map(({ pairIndex }) => pairIndex);
    const pairRuns = runsOf(
      indexes,
      newPairs.map(({ pair }) => pair),
    );
    const numbers = groups.map(({ group }) => group);
    const contents = groups.map(({ bytes }) => bytes);
    const groupRuns = runsOf(numbers, contents);
    await Promise.all([
      ...pairRuns.map(({ first, buffers }) => writeFully(this.#outboard, first * PAIR_BYTES, buffers)),
      ...groupRuns.map(({ first, buffers }) => writeFully(this.#data, first * GROUP_BYTES, buffers)),
    ]);
    this.#readPairs = new Map();
    if (this.#knownPairs.size > KNOWN_PAIRS_MAX) this.#knownPairs.clear();
    for (const pairIndex of indexes) this.#knownPairs.add(pairIndex);
  }

  async sync(): Promise<void> {
    await onDisk(() => Promise.all([this.#data.datasync(), this.#outboard.datasync()]));
  }

  async close(): Promise<void> {
    await Promise.all([this.#data.close(), this.#outboard.close()]);
  }
}

interface Run {
  readonly first: number;
  readonly buffers: Uint8Array[];
}

/** Groups buffers with consecutive positions into runs, so that each run takes one system call. */
function runsOf(positions: readonly number[], buffers: readonly Uint8Array[]): readonly Run[] {
  const runs: Run[] = [];
  buffers.forEach((buffer, index) => {
    const position = positions[index] ?? 0;
    const run = runs.at(-1);
    if (run !== undefined && run.first + run.buffers.length === position) run.buffers.push(buffer);
    else runs.push({ first: position, buffers: [buffer] });
  });
  return runs;
}
