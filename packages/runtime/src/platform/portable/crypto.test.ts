import { inspect } from "node:util";
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import * as native from "../node/crypto.ts";
import * as portable from "./crypto.ts";

afterEach(() => vi.restoreAllMocks());

function resultsOf(platform: typeof native, key: Uint8Array, data: Uint8Array, text: string): number[][] {
  const running = platform.createSha256().update(key);
  const results = [
    platform.sha256(data),
    platform.sha256(text),
    running.copy().digest(),
    running.update(data).digest(),
    platform.shake128(data, 2_048),
    platform.hmacSha256(key, data),
    platform.hmacSha256(platform.createSecretKey(key), data),
    platform.hkdfSha256(key, new Uint8Array(0), data, 32),
    platform.hkdfSha256(key, data, key, 80),
  ];
  return results.map((bytes) => [...bytes]);
}

test("hashes and derived keys are those of Node.js", async () => {
  const bytes = (minLength: number) => fc.uint8Array({ minLength, maxLength: 400, size: "max" });
  const property = fc.property(bytes(1), bytes(0), fc.string({ unit: "binary" }), (key, data, text) => {
    expect(resultsOf(portable, key, data, text)).toEqual(resultsOf(native, key, data, text));
  });
  await fc.assert(property, { numRuns: 50 });
});

test("secrets are equal only if every byte is", () => {
  const compared = [
    [1, 2],
    [0, 2],
    [1, 3],
  ].map((bytes) => portable.equalSecrets(Uint8Array.of(1, 2), Uint8Array.from(bytes)));
  expect(compared).toEqual([true, false, false]);
});

test("a secret key does not show its bytes", () => {
  expect(inspect(portable.createSecretKey(Uint8Array.of(123)), { showHidden: true })).not.toContain("123");
});

test("random bytes fill more than one call of the platform gives", () => {
  const bytes = portable.randomBytes(2 * 65_536 + 32);
  for (const start of [0, 65_536, 2 * 65_536]) {
    expect(bytes.subarray(start, start + 32)).not.toEqual(new Uint8Array(32));
  }
});

test("a random number is drawn again where it would favor small results", () => {
  const words = [2 ** 32 - 1, 2 ** 32 - 2, 2 ** 32 - 1];
  vi.spyOn(crypto, "getRandomValues").mockImplementation(() => Uint32Array.from(words.splice(0, 1)));
  expect([portable.randomBelow(3), portable.randomBelow(2 ** 32)]).toEqual([2, 2 ** 32 - 1]);
  expect(() => portable.randomBelow(0)).toThrow("a bound");
});

test("a signer keeps its key when the caller erases the seed", () => {
  const seed = new Uint8Array(32).fill(7);
  const [signer, expected] = [portable.ed25519Signer(seed), native.ed25519Signer(seed).sign(Uint8Array.of(1))];
  seed.fill(0);
  expect([...signer.sign(Uint8Array.of(1))]).toEqual([...expected]);
});
