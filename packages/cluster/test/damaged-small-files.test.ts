import { expect, test } from "vitest";
import {
  decodeTransferProgress,
  encodeTransferProgress,
} from "../src/content/documents/transfers/transfer-progress.ts";

/** Every flipped bit, and every tail of zeros. */
function* damagedCopies(whole: Uint8Array): Generator<Buffer> {
  for (let at = 0; at < whole.byteLength; at += 1) {
    for (let bit = 0; bit < 8; bit += 1) yield Buffer.from(whole).fill(whole[at] ^ (1 << bit), at, at + 1);
    yield Buffer.from(whole).fill(0, at);
  }
}

test("damaged progress of transfers is not used", () => {
  const bytes = encodeTransferProgress({ settings: "a1", revision: 7, positions: new Map([["ab", 3]]) });
  expect(new Set(Array.from(damagedCopies(bytes), decodeTransferProgress))).toEqual(new Set([undefined]));
});
