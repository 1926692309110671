import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { ClusterSecret } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { formatSecretRecord, parseSecretRecord } from "./secret-record.ts";

/** Every flipped bit, and every tail of zeros. */
function* damagedCopies(whole: Uint8Array): Generator<Buffer> {
  for (let at = 0; at < whole.byteLength; at += 1) {
    for (let bit = 0; bit < 8; bit += 1) yield Buffer.from(whole).fill(whole[at] ^ (1 << bit), at, at + 1);
    yield Buffer.from(whole).fill(0, at);
  }
}

test("damaged secrets are refused", () => {
  const random = new SeededRandom(1);
  const text = formatSecretRecord({
    secrets: [ClusterSecret.generate(random)],
    retired: [ClusterSecret.generate(random).name()],
  });
  const read = (bytes: Buffer): string => {
    try {
      return formatSecretRecord(parseSecretRecord("secrets.json", bytes.toString()));
    } catch (error) {
      if (error instanceof AspenError) return "refused";
      throw error;
    }
  };
  expect(new Set(Array.from(damagedCopies(Buffer.from(text)), read))).toEqual(new Set([text, "refused"]));
});
