/**
 * Computes BLAKE3 on four inputs at a time, one in each lane of WebAssembly's SIMD vectors. This file generates the
 * WebAssembly code before the first hash, which takes a few milliseconds, so that the repository holds no binary and a
 * build needs no compiler.
 *
 * Names follow the BLAKE3 paper, section 2.2.
 */
import { get, i32, join, moduleOf, repeat, select, set, tee, vector, type Code } from "./module-writer.ts";

export const CHUNK_START = 1;
export const CHUNK_END = 2;
export const PARENT = 4;
export const ROOT = 8;

export const IV = [
  0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
] as const;
const PERMUTATION = [2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8] as const;
export const ROUND_COUNT = 7;
const BLOCK_BYTES = 64;
const VALUE_BYTES = 32;
const LANES = [0, 1, 2, 3] as const;

/** The indexes of the generated function's parameters among its WebAssembly locals. */
const INPUT = 0;
const STRIDE = 1;
const BLOCKS = 2;
const LAST_BYTES = 3;
const COUNTER_LOW = 4;
const COUNTER_HIGH = 5;
const COUNTER_STEP = 6;
const FIRST_FLAGS = 7;
const LAST_FLAGS = 8;
const OUTPUT = 9;
const BATCHES = 10;
const PARAMETER_COUNT = 11;
/** The indexes of the 32-bit locals that follow the parameters. */
const ADDRESS = 11;
const BLOCKS_LEFT = 12;
const FLAGS = 13;
const I32_COUNT = 3;
/**
 * The index of the first vector local of each kind: H for the chaining value (8 vectors), M for the message (16), V for
 * the state (16), and T for temporaries (4).
 */
const H = 14;
const M = H + 8;
const V = M + 16;
const T = V + 16;
const VECTOR_COUNT = 8 + 16 + 16 + 4;

const ROTATE_16 = perWord([2, 3, 0, 1]);
const LOW_WORDS = words([0, 4, 1, 5]);
const HIGH_WORDS = words([2, 6, 3, 7]);
const LOW_HALVES = words([0, 1, 4, 5]);
const HIGH_HALVES = words([2, 3, 6, 7]);

/**
 * Hashes `batches` times four inputs. The inputs lie `stride` bytes apart and have `blocks` blocks each, of which the
 * last one has `lastBytes` bytes. The outputs are chaining values of 32 bytes, one after the other.
 */
export type FourLanes = (
  input: number,
  stride: number,
  blocks: number,
  lastBytes: number,
  counterLow: number,
  counterHigh: number,
  counterStep: number,
  firstFlags: number,
  lastFlags: number,
  output: number,
  batches: number,
) => void;

export function fourLanesModule(memoryPages: number): Uint8Array<ArrayBuffer> {
  const code = repeat(
    ...IV.map((word, index) => [...splat(word), ...set(H + index)]),
    [...get(INPUT), ...set(ADDRESS), ...get(BLOCKS), ...set(BLOCKS_LEFT), ...get(FIRST_FLAGS), ...set(FLAGS)],
    repeat(compressBlock(), countDown(BLOCKS_LEFT)),
    storeValues(),
    advance(INPUT, [...get(STRIDE), ...i32.value(LANES.length), ...i32.multiply]),
    advance(OUTPUT, i32.value(LANES.length * VALUE_BYTES)),
    advance(COUNTER_LOW, [...get(COUNTER_STEP), ...i32.value(LANES.length), ...i32.multiply]),
    countDown(BATCHES),
  );
  return moduleOf(code, {
    parameterCount: PARAMETER_COUNT,
    i32Count: I32_COUNT,
    vectorCount: VECTOR_COUNT,
    memoryPages,
  });
}

function compressBlock(): Code {
  const rounds = Array.from({ length: ROUND_COUNT }, (_, round) => writeRound(messageOrder(round)));
  const results = IV.map((_, index) => [...get(V + index), ...get(V + index + 8), ...vector.xor, ...set(H + index)]);
  const next = [...i32.value(0), ...set(FLAGS), ...advance(ADDRESS, i32.value(BLOCK_BYTES))];
  return join([loadMessage(), prepareState(), ...rounds, ...results, next]);
}

/** Emits code that loads the next block of all four inputs, so that vector M[i] holds word i of each. */
function loadMessage(): Code {
  return LANES.flatMap((quarter) => {
    const rows = LANES.flatMap((lane) => {
      const address = [...get(ADDRESS), ...get(STRIDE), ...i32.value(lane), ...i32.multiply, ...i32.add];
      return [...address, ...vector.load(quarter * 16), ...set(T + lane)];
    });
    return [...rows, ...transpose(T, M + quarter * 4)];
  });
}

function prepareState(): Code {
  const isLast = [...get(BLOCKS_LEFT), ...i32.value(1), ...i32.equal];
  const laneCounters = [...get(COUNTER_STEP), ...vector.splat, ...vector.value(LANES), ...vector.multiply];
  const blockBytes = [...get(LAST_BYTES), ...i32.value(BLOCK_BYTES), ...isLast, ...select];
  const flags = [...get(LAST_FLAGS), ...i32.value(0), ...isLast, ...select, ...get(FLAGS), ...i32.or];
  return [
    ...IV.flatMap((_, index) => [...get(H + index), ...set(V + index)]),
    ...IV.slice(0, 4).flatMap((word, index) => [...splat(word), ...set(V + 8 + index)]),
    // The inputs of one call never cross a multiple of 2^32 chunks, so all lanes share the counter's upper half.
    ...[...laneCounters, ...get(COUNTER_LOW), ...vector.splat, ...vector.add, ...set(V + 12)],
    ...[...get(COUNTER_HIGH), ...vector.splat, ...set(V + 13)],
    ...[...blockBytes, ...vector.splat, ...set(V + 14)],
    ...[...flags, ...vector.splat, ...set(V + 15)],
  ];
}

function writeRound(order: readonly number[]): Code {
  const columns = LANES.map((index) => [index, index + 4, index + 8, index + 12]);
  const diagonals = LANES.map((index) => [index, 4 + ((index + 1) % 4), 8 + ((index + 2) % 4), 12 + ((index + 3) % 4)]);
  return join([mix(columns, order.slice(0, 8)), mix(diagonals, order.slice(8))]);
}

/** Emits BLAKE3's function G for four columns or diagonals. They are independent, so their steps are interleaved. */
function mix(parts: readonly (readonly number[])[], order: readonly number[]): Code {
  const halves = [0, 1].map((half) => {
    const each = (step: (a: number, b: number, c: number, d: number, message: number) => readonly Code[]): Code =>
      join(
        parts.map(([a = 0, b = 0, c = 0, d = 0], index) =>
          join(step(V + a, V + b, V + c, V + d, M + (order[2 * index + half] ?? 0))),
        ),
      );
    // The rotation by 8 bits uses two shifts, because V8 would rebuild the mask of a byte shuffle at each use.
    const rotateD = half === 0 ? join([get(T), get(T), ROTATE_16]) : rotateRight(T, 8);
    const rotateB = rotateRight(T, half === 0 ? 12 : 7);
    return join([
      each((a, b, _c, _d, message) => [get(a), get(b), vector.add, get(message), vector.add, set(a)]),
      each((a, _b, _c, d) => [get(d), get(a), vector.xor, set(T), rotateD, set(d)]),
      each((_a, _b, c, d) => [get(c), get(d), vector.add, set(c)]),
      each((_a, b, c) => [get(b), get(c), vector.xor, set(T), rotateB, set(b)]),
    ]);
  });
  return join(halves);
}

function rotateRight(local: number, bits: number): Code {
  const low = [...get(local), ...i32.value(bits), ...vector.shiftRight];
  const high = [...get(local), ...i32.value(32 - bits), ...vector.shiftLeft];
  return [...low, ...high, ...vector.or];
}

/** Emits code that writes the chaining values from the lanes to memory, as 32 consecutive bytes for each input. */
function storeValues(): Code {
  return [0, 4].flatMap((first) => {
    const rows = LANES.map((lane) => [
      ...get(OUTPUT),
      ...get(M + lane),
      ...vector.store(lane * VALUE_BYTES + first * 4),
    ]);
    return [...transpose(H + first, M), ...rows.flat()];
  });
}

/** Emits code that transposes four vectors of four words. It uses V as scratch space, which is free between blocks. */
function transpose(from: number, to: number): Code {
  const pick = (left: number, right: number, picked: Code, target: number): Code => [
    ...get(left),
    ...get(right),
    ...picked,
    ...set(target),
  ];
  return [
    ...pick(from, from + 1, LOW_WORDS, V),
    ...pick(from + 2, from + 3, LOW_WORDS, V + 1),
    ...pick(from, from + 1, HIGH_WORDS, V + 2),
    ...pick(from + 2, from + 3, HIGH_WORDS, V + 3),
    ...pick(V, V + 1, LOW_HALVES, to),
    ...pick(V, V + 1, HIGH_HALVES, to + 1),
    ...pick(V + 2, V + 3, LOW_HALVES, to + 2),
    ...pick(V + 2, V + 3, HIGH_HALVES, to + 3),
  ];
}

function advance(local: number, step: Code): Code {
  return [...get(local), ...step, ...i32.add, ...set(local)];
}

/** Emits code that decrements a local, and leaves the new count on the stack as the condition of a loop. */
function countDown(local: number): Code {
  return [...get(local), ...i32.value(1), ...i32.subtract, ...tee(local)];
}

function splat(word: number): Code {
  return [...i32.value(word | 0), ...vector.splat];
}

/** Returns the indexes of the message words in the order in which this round of BLAKE3 uses them. */
export function messageOrder(round: number): readonly number[] {
  const identity = PERMUTATION.map((_, index) => index);
  return Array.from({ length: round }).reduce<readonly number[]>(
    (order) => PERMUTATION.map((position) => order[position] ?? 0),
    identity,
  );
}

/** Returns a shuffle instruction that reorders the bytes of each of a vector's four words in the same way. */
function perWord(bytes: readonly number[]): Code {
  return vector.shuffle(LANES.flatMap((word) => bytes.map((byte) => word * 4 + byte)));
}

/** Returns a shuffle instruction that picks whole words: 0 to 3 from the first vector, 4 to 7 from the second. */
function words(picked: readonly number[]): Code {
  return vector.shuffle(picked.flatMap((word) => LANES.map((byte) => word * 4 + byte)));
}
