import { hash as jitHash } from "blake3-jit";
import { createBLAKE3 } from "hash-wasm";
import { expect } from "vitest";
import { Blake3, GROUP_BYTES } from "../../src/blake3/blake3.ts";
import { BlobHasher } from "../../src/tree/blob-hasher.ts";
import { sampleContent } from "./content.ts";

const own = new Blake3();
const wasm = await createBLAKE3();

/** Compares the hashes of these lengths with those of two other implementations. */
export function compareHashes(lengths: readonly number[]): void {
  const content = sampleContent(Math.max(...lengths));
  for (const byteLength of lengths) {
    const bytes = content.subarray(0, byteLength);
    const hasher = new BlobHasher(own);
    // Two uneven pieces, so that groups are also put together.
    hasher.update(bytes.subarray(0, byteLength % 40_000));
    hasher.update(bytes.subarray(byteLength % 40_000));
    const hash = Buffer.from(hasher.finish().hash).toString("hex");
    if (hash !== wasm.init().update(bytes).digest("hex")) expect.fail(`${byteLength} bytes: hash-wasm differs`);
    if (hash !== Buffer.from(jitHash(bytes)).toString("hex")) expect.fail(`${byteLength} bytes: blake3-jit differs`);
  }
}

/**
 * Lengths at, and one byte on either side of, the edges of the tree below `lengthMax`: first powers of two, then
 * multiples of groups, chunks and blocks.
 */
export function edgeLengths(count: number, lengthMax: number): readonly number[] {
  const lengths = new Set<number>();
  const addAround = (edge: number): void => {
    for (const byteLength of [edge - 1, edge, edge + 1]) {
      if (byteLength >= 0 && byteLength <= lengthMax && lengths.size < count) lengths.add(byteLength);
    }
  };
  for (let power = 1; power <= lengthMax; power *= 2) addAround(power);
  for (let multiple = 0; lengths.size < count; multiple += 1) {
    for (const unit of [GROUP_BYTES, 1_024, 64]) addAround(multiple * unit);
  }
  return [...lengths];
}
