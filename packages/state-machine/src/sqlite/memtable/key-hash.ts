/**
 * Keys as words of four bytes, which are hashed, compared and copied several times as fast as characters. The hash is
 * HalfSipHash-1-3. Its secret keeps clients from choosing many keys with the same hash, each of which would have to be compared.
 */
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";

export type HashSecret = readonly [low: number, high: number];

/** The random secret for the hashes in all hash tables that this thread fills. */
export const OWN_SECRET: HashSecret = [randomBytes(4).readInt32LE(), randomBytes(4).readInt32LE()];
const FINAL_ROUNDS = 3;
const WORD_BYTES = 4;
const UTF8_BYTES_MAX = 3;

/** A key as 32-bit words, with its hash. It is encoded as ASCII, or as UTF-16 (`isWide`), and padded with zeros. */
export interface KeyWords {
  readonly words: Uint32Array;
  readonly count: number;
  readonly isWide: boolean;
  readonly hash: number;
}

let lastKey: string | undefined;
let lastSecret = OWN_SECRET;
let bytes = Buffer.alloc(0);
const last = { words: new Uint32Array(), count: 0, isWide: false, hash: 0 };

/**
 * Encodes and hashes a key. The result is cached, because several tables ask for the same key in a row, and the next
 * call for another key overwrites it.
 * @param secret the hash secret of the thread that has filled the table
 */
export function wordsOf(key: string, secret = OWN_SECRET): KeyWords {
  if (key === lastKey && secret === lastSecret) return last;
  if (bytes.byteLength < UTF8_BYTES_MAX * key.length + WORD_BYTES) {
    last.words = new Uint32Array(key.length + 1);
    bytes = Buffer.from(last.words.buffer);
  }
  last.isWide = bytes.write(key) !== key.length;
  const end = last.isWide ? bytes.write(key, "utf16le") : key.length;
  bytes[end] = bytes[end + 1] = bytes[end + 2] = 0;
  last.count = wordCountOf(key.length, last.isWide);
  last.hash = hashAnew(last, 2 * key.length + Number(last.isWide), secret[0], secret[1]);
  lastKey = key;
  lastSecret = secret;
  return last;
}

export function wordCountOf(keyLength: number, isWide: boolean): number {
  return ((isWide ? 2 : 1) * keyLength + WORD_BYTES - 1) >>> 2;
}

export function hashOf(key: string): number {
  return wordsOf(key).hash;
}

function hashAnew({ words, count }: KeyWords, lastWord: number, low: number, high: number): number {
  let v0 = low;
  let v1 = high;
  let v2 = low ^ 0x6c796765;
  let v3 = high ^ 0x74656462;
  for (let index = 0, left = FINAL_ROUNDS; left > 0; index += 1) {
    let word = 0;
    if (index < count) word = (words[index] as number) | 0;
    else if (index === count) word = lastWord;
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
