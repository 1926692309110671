import { SeededRandom } from "@aspenjs/runtime/deterministic";

/** Returns pseudorandom bytes, which are the same for the same seed and differ between seeds. */
export function sampleContent(byteLength: number, seed = 1): Uint8Array {
  const random = new SeededRandom(seed);
  const bytes = new Uint8Array(byteLength);
  const words = new DataView(bytes.buffer);
  for (let offset = 0; offset + 4 <= byteLength; offset += 4) words.setUint32(offset, random.below(2 ** 32));
  for (let offset = byteLength - (byteLength % 4); offset < byteLength; offset += 1) bytes[offset] = random.below(256);
  return bytes;
}
