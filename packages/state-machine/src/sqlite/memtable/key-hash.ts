/**
 * The hash by which entries in memory are found: HalfSipHash-1-3 of the characters. Its secret keeps clients from choosing
 * many keys with the same hash, each of which would have to be compared.
 */
import { randomBytes } from "node:crypto";

const SECRET_LOW = randomBytes(4).readInt32LE();
const SECRET_HIGH = randomBytes(4).readInt32LE();
const FINAL_ROUNDS = 3;

let lastKey = "";
let lastHash = hashAnew("");

/** Several tables ask for the same key one after the other. */
export function hashOf(key: string): number {
  if (key !== lastKey) {
    lastHash = hashAnew(key);
    lastKey = key;
  }
  return lastHash;
}

function hashAnew(key: string): number {
  let [v0, v1, v2, v3] = [SECRET_LOW, SECRET_HIGH, SECRET_LOW ^ 0x6c796765, SECRET_HIGH ^ 0x74656462];
  const { length } = key;
  // One word for each two characters, one for the length, and the rounds of the end.
  for (let index = 0, left = FINAL_ROUNDS; left > 0; index += 2) {
    let word = 0;
    if (index < length) word = key.charCodeAt(index) | (index + 1 < length ? key.charCodeAt(index + 1) << 16 : 0);
    else if (index < length + 2) word = length;
    else {
      if (left === FINAL_ROUNDS) v2 ^= 0xff;
      left -= 1;
    }
    v3 ^= word;
    v0 = (v0 + v1) | 0;
    v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
    v0 = (v0 << 16) | (v0 >>> 16);
    v2 = (v2 + v3) | 0;
    v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
    v2 = (v2 << 16) | (v2 >>> 16);
    v0 ^= word;
  }
  return (v1 ^ v3) >>> 0;
}
