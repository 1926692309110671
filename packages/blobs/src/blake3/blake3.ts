import { assert } from "@aspenjs/runtime/internal";
import { CHUNK_END, CHUNK_START, fourLanesModule, PARENT, ROOT, type FourLanes } from "./four-lanes.ts";
import { plainLanes } from "./plain-lanes.ts";

export const HASH_BYTES = 32;
export const PAIR_BYTES = 2 * HASH_BYTES;
const CHUNK_BYTES = 1_024;
/** The size of a group: 16 BLAKE3 chunks, or 16 KiB. Groups are the leaves of a blob's hash tree, as in iroh-blobs. */
export const GROUP_BYTES = 16 * CHUNK_BYTES;
/** How much content is hashed in one synchronous step: 1 MiB, which takes less than a millisecond. */
export const PIECE_BYTES = 64 * GROUP_BYTES;

const BLOCK_BYTES = 64;
const CHUNKS_PER_GROUP = GROUP_BYTES / CHUNK_BYTES;
const LANE_COUNT = 4;
const PAGE_BYTES = 65_536;
const INPUT = 0;
const OUTPUT = PIECE_BYTES;
const MEMORY_PAGES = PIECE_BYTES / PAGE_BYTES + 1;

/** `WebAssembly` is declared here because the type definitions of Node.js lack this global. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array<ArrayBuffer>) => object;
  readonly Instance: new (module: object) => { readonly exports: Exports };
};

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly run: FourLanes;
}

interface Engine {
  readonly memory: Uint8Array;
  readonly run: FourLanes;
}

/** The hashing engine that the whole thread shares. It is created at first use, which takes milliseconds and 1 MiB. */
let engine: Engine | undefined;

function createEngine(): Engine {
  const code = fourLanesModule(MEMORY_PAGES);
  try {
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(code));
    return { memory: new Uint8Array(exports.memory.buffer), run: exports.run };
  } catch {
    // Fall back to JavaScript. The cause may be a Content-Security-Policy without 'wasm-unsafe-eval', a limit on
    // synchronous compilation, or missing SIMD support. Each browser throws a different error, so all are caught.
    const memory = new ArrayBuffer(MEMORY_PAGES * PAGE_BYTES);
    return { memory: new Uint8Array(memory), run: plainLanes(memory) };
  }
}

/**
 * Computes the chaining values (inner hashes) of BLAKE3's tree, which no other package exposes: those of groups of 16
 * chunks, and of their parents. The root is the ordinary BLAKE3 hash of the content (W1). All methods are synchronous,
 * so that all instances on a thread can share one working memory.
 */
export class Blake3 {
  get #memory(): Uint8Array {
    return (engine ??= createEngine()).memory;
  }

  get #run(): FourLanes {
    return (engine ??= createEngine()).run;
  }

  /** Returns the BLAKE3 hash of content of at most one group (16 KiB). */
  rootOfGroup(bytes: Uint8Array): Uint8Array {
    assert(bytes.byteLength <= GROUP_BYTES, "larger content has several groups");
    this.#partialGroup(bytes, 0, ROOT);
    return this.#outputs(1);
  }

  /**
   * Returns the chaining value of the parent of two tree nodes. With `isRoot`, that is the hash of the whole content.
   */
  parentValue(pair: Uint8Array, isRoot: boolean): Uint8Array {
    this.#mergePair(pair, isRoot);
    return this.#outputs(1);
  }

  /** Whether `parentValue` would return the hash that `expected` has at `offset`. It allocates nothing. */
  isParentValue(pair: Uint8Array, isRoot: boolean, expected: Uint8Array, offset: number): boolean {
    this.#mergePair(pair, isRoot);
    return this.#isOutput(expected, offset);
  }

  /**
   * Whether the chaining value of the group with this index equals the hash that `expected` has at `offset`. Pass
   * `isRoot` if it is the only group of the content.
   */
  isGroupValue(bytes: Uint8Array, group: number, isRoot: boolean, expected: Uint8Array, offset: number): boolean {
    assert(bytes.byteLength <= GROUP_BYTES, "larger content has several groups");
    if (bytes.byteLength === GROUP_BYTES && !isRoot) this.#wholeGroups(bytes, group);
    else this.#partialGroup(bytes, group, isRoot ? ROOT : 0);
    return this.#isOutput(expected, offset);
  }

  /** Returns the chaining value of each group in `bytes`, for content of several groups. Only the last may be short. */
  groupValues(bytes: Uint8Array, firstGroup: number): Uint8Array {
    const values = new Uint8Array(Math.ceil(bytes.byteLength / GROUP_BYTES) * HASH_BYTES);
    let offset = 0;
    while (offset < bytes.byteLength) {
      const group = firstGroup + offset / GROUP_BYTES;
      // A piece ends at a multiple of its size, so that the 64-bit counters of its chunks share their upper 32 bits.
      const pieceEnd = Math.min(bytes.byteLength, offset + PIECE_BYTES - ((group * GROUP_BYTES) % PIECE_BYTES));
      const wholeEnd = pieceEnd - (pieceEnd % GROUP_BYTES);
      const isWhole = wholeEnd > offset;
      const end = isWhole ? wholeEnd : pieceEnd;
      const piece = bytes.subarray(offset, end);
      if (isWhole) this.#wholeGroups(piece, group);
      else this.#partialGroup(piece, group, 0);
      values.set(this.#outputs(Math.ceil(piece.byteLength / GROUP_BYTES)), (offset / GROUP_BYTES) * HASH_BYTES);
      offset = end;
    }
    return values;
  }

  #wholeGroups(bytes: Uint8Array, firstGroup: number): void {
    this.#memory.set(bytes, INPUT);
    let count = bytes.byteLength / CHUNK_BYTES;
    this.#hashChunks(count, firstGroup * CHUNKS_PER_GROUP);
    for (const groups = count / CHUNKS_PER_GROUP; count > groups;) {
      count /= 2;
      this.#mergePairs(count, 0);
    }
  }

  /**
   * Hashes one group of any length. `rootFlag` is applied in the last merge, or in the last block of a single chunk.
   */
  #partialGroup(bytes: Uint8Array, group: number, rootFlag: number): void {
    const lastBytes = bytes.byteLength === 0 ? 0 : ((bytes.byteLength - 1) % CHUNK_BYTES) + 1;
    const wholeChunks = (bytes.byteLength - lastBytes) / CHUNK_BYTES;
    const firstChunk = group * CHUNKS_PER_GROUP;
    this.#memory.set(bytes, INPUT);
    this.#memory.fill(0, bytes.byteLength, bytes.byteLength + BLOCK_BYTES);
    if (wholeChunks > 0) this.#hashChunks(wholeChunks, firstChunk);
    this.#hashChunk(wholeChunks, lastBytes, firstChunk + wholeChunks, wholeChunks === 0 ? rootFlag : 0);
    let count = wholeChunks + 1;
    while (count > 1) {
      // With an odd count, the last value moves up a level unchanged, which gives the tree that BLAKE3 prescribes.
      const odd = count % 2 === 1 ? this.#value(count - 1).slice() : undefined;
      const pairs = (count - (count % 2)) / 2;
      this.#mergePairs(pairs, count === 2 ? rootFlag : 0);
      if (odd !== undefined) this.#value(pairs).set(odd);
      count = pairs + (odd === undefined ? 0 : 1);
    }
  }

  /** Hashes whole chunks, four at a time. Spare lanes hash whatever is in memory, and their outputs are ignored. */
  #hashChunks(count: number, firstChunk: number): void {
    const low = firstChunk % 2 ** 32;
    const high = Math.floor(firstChunk / 2 ** 32);
    const blocks = CHUNK_BYTES / BLOCK_BYTES;
    const batches = Math.ceil(count / LANE_COUNT);
    this.#run(INPUT, CHUNK_BYTES, blocks, BLOCK_BYTES, low, high, 1, CHUNK_START, CHUNK_END, OUTPUT, batches);
  }

  #hashChunk(index: number, byteLength: number, chunk: number, rootFlag: number): void {
    const low = chunk % 2 ** 32;
    const high = Math.floor(chunk / 2 ** 32);
    const blocks = Math.max(1, Math.ceil(byteLength / BLOCK_BYTES));
    const lastBytes = byteLength - (blocks - 1) * BLOCK_BYTES;
    const input = INPUT + index * CHUNK_BYTES;
    const output = OUTPUT + index * HASH_BYTES;
    this.#run(input, 0, blocks, lastBytes, low, high, 0, CHUNK_START, CHUNK_END | rootFlag, output, 1);
  }

  #mergePair(pair: Uint8Array, isRoot: boolean): void {
    assert(pair.byteLength === PAIR_BYTES, "a pair has two chaining values");
    this.#memory.set(pair, OUTPUT);
    this.#mergePairs(1, isRoot ? ROOT : 0);
  }

  #isOutput(expected: Uint8Array, offset: number): boolean {
    const memory = this.#memory;
    for (let index = 0; index < HASH_BYTES; index += 1) {
      if (memory[OUTPUT + index] !== expected[offset + index]) return false;
    }
    return true;
  }

  #mergePairs(count: number, rootFlag: number): void {
    const batches = Math.ceil(count / LANE_COUNT);
    this.#run(OUTPUT, PAIR_BYTES, 1, BLOCK_BYTES, 0, 0, 0, 0, PARENT | rootFlag, OUTPUT, batches);
  }

  #value(index: number): Uint8Array {
    return this.#memory.subarray(OUTPUT + index * HASH_BYTES, OUTPUT + (index + 1) * HASH_BYTES);
  }

  #outputs(count: number): Uint8Array {
    return this.#memory.slice(OUTPUT, OUTPUT + count * HASH_BYTES);
  }
}
