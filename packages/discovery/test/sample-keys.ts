import { SigningKey } from "@aspenjs/protocol";

/** The key for a number, the same in every run, because the order of peer ids decides which peer dials first. */
export function sampleKey(number: number): SigningKey {
  const seed = new Uint8Array(32);
  new DataView(seed.buffer).setUint32(0, number);
  return SigningKey.fromSeed(seed);
}
