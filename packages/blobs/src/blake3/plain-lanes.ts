/**
 * A JavaScript version of the BLAKE3 function that `four-lanes.ts` generates, for pages that may not compile
 * WebAssembly. It is about ten times slower. Names follow the BLAKE3 paper, section 2.2.
 */
import { IV, messageOrder, ROUND_COUNT, type FourLanes } from "./four-lanes.ts";

const LANE_COUNT = 4;
const BLOCK_BYTES = 64;
const VALUE_WORDS = 8;

export function plainLanes(memory: ArrayBuffer): FourLanes {
  const view = new DataView(memory);
  const offsets = Uint8Array.from(
    Array.from({ length: ROUND_COUNT }, (_, round) => messageOrder(round)).flat(),
    (word) => 4 * word,
  );
  const initial = Int32Array.from(IV);
  const state = new Int32Array(2 * VALUE_WORDS);
  /** Compresses the block at `address`, which turns the chaining value in the state's first half into the next one. */
  const compress = (address: number): void => {
    for (let step = 0; step < offsets.length / 2; step += 1) {
      // Each round of eight steps mixes the four columns of the state (slope 0), and then its four diagonals (slope 1).
      const a = step & 3;
      const slope = (step >> 2) & 1;
      const b = 4 + ((a + slope) & 3);
      const c = 8 + ((a + 2 * slope) & 3);
      const d = 12 + ((a + 3 * slope) & 3);
      const x = view.getInt32(address + (offsets[2 * step] ?? 0), true);
      const y = view.getInt32(address + (offsets[2 * step + 1] ?? 0), true);
      mix(state, a, b, c, d, x, y);
    }
    for (let word = 0; word < VALUE_WORDS; word += 1) {
      state[word] = (state[word] ?? 0) ^ (state[word + VALUE_WORDS] ?? 0);
    }
  };
  return (
    input,
    stride,
    blocks,
    lastBytes,
    counterLow,
    counterHigh,
    counterStep,
    firstFlags,
    lastFlags,
    output,
    batches,
  ) => {
    for (let lane = 0; lane < LANE_COUNT * batches; lane += 1) {
      state.set(initial);
      for (let block = 0; block < blocks; block += 1) {
        const isLast = block === blocks - 1;
        for (let word = 0; word < 4; word += 1) state[8 + word] = initial[word] ?? 0;
        state[12] = counterLow + lane * counterStep;
        state[13] = counterHigh;
        state[14] = isLast ? lastBytes : BLOCK_BYTES;
        state[15] = (block === 0 ? firstFlags : 0) | (isLast ? lastFlags : 0);
        compress(input + lane * stride + block * BLOCK_BYTES);
      }
      for (let word = 0; word < VALUE_WORDS; word += 1) {
        view.setInt32(output + 4 * (lane * VALUE_WORDS + word), state[word] ?? 0, true);
      }
    }
  };
}

/** BLAKE3's mixing function G, which mixes the message words `x` and `y` into four words of the state. */
function mix(state: Int32Array, a: number, b: number, c: number, d: number, x: number, y: number): void {
  let va = ((state[a] ?? 0) + (state[b] ?? 0) + x) | 0;
  let vd = rotateRight((state[d] ?? 0) ^ va, 16);
  let vc = ((state[c] ?? 0) + vd) | 0;
  const vb = rotateRight((state[b] ?? 0) ^ vc, 12);
  va = (va + vb + y) | 0;
  vd = rotateRight(vd ^ va, 8);
  vc = (vc + vd) | 0;
  state[a] = va;
  state[b] = rotateRight(vb ^ vc, 7);
  state[c] = vc;
  state[d] = vd;
}

function rotateRight(word: number, bits: number): number {
  return (word >>> bits) | (word << (32 - bits));
}
