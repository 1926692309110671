import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { ed25519Signer, ed25519Verifier } from "../src/crypto/crypto.ts";
import { startsWithSmallOrder } from "../src/crypto/small-order.ts";
import * as portable from "../src/platform/portable/ed25519.ts";
import { malformedVectors, mixedOrderVectors, smallOrderVectors, type SignatureVector } from "./signature-vectors.ts";

function misjudged(verifierOf: typeof ed25519Verifier, vectors: readonly SignatureVector[]): string[] {
  const wrong = vectors.filter(
    ({ publicKey, message, signature, isValid }) => verifierOf(publicKey)(message, signature) !== isValid,
  );
  return wrong.map(({ name }) => name);
}

test("both platforms make the same keys and signatures, and accept them", async () => {
  const seeds = fc.uint8Array({ minLength: 32, maxLength: 32 });
  const property = fc.property(seeds, fc.uint8Array({ maxLength: 300 }), (seed, message) => {
    const [native, plain] = [ed25519Signer(seed), portable.ed25519Signer(seed)];
    expect(plain.publicKey).toEqual(native.publicKey);
    const signature = native.sign(message);
    expect(plain.sign(message)).toEqual(signature);
    expect(ed25519Verifier(native.publicKey)(message, signature)).toBe(true);
    expect(portable.ed25519Verifier(native.publicKey)(message, signature)).toBe(true);
  });
  await fc.assert(property, { numRuns: 20 });
});

test("both platforms check the equation without the cofactor, and refuse malformed signatures", () => {
  const mixed = mixedOrderVectors();
  expect(mixed.filter(({ isValid }) => isValid).length).toBeGreaterThan(1);
  const vectors = [...mixed, ...malformedVectors()];
  expect(misjudged(ed25519Verifier, vectors)).toEqual([]);
  expect(misjudged(portable.ed25519Verifier, vectors)).toEqual([]);
});

test("points of small order are refused before the platform is asked", () => {
  const vectors = smallOrderVectors();
  expect(misjudged(portable.ed25519Verifier, vectors)).toHaveLength(vectors.length);
  expect(vectors.filter(({ publicKey, signature }) => ![publicKey, signature].some(startsWithSmallOrder))).toEqual([]);
  expect(misjudged(ed25519Verifier, vectors)).toEqual([]);
});

test("a key gives the same verdicts before it has a table, with one, and after other keys have taken its place", () => {
  const vectors = mixedOrderVectors();
  const checks = vectors
    .filter(({ isValid }) => isValid)
    .map((valid) => ({
      valid,
      ofSameKey: vectors.filter(({ message }) => message[0] === valid.message[0]),
    }));
  const keys = Array.from(
    { length: portable.TABLES_MAX + 1 },
    (_, index) => checks[index % checks.length] ?? expect.fail(),
  );
  const verifiers = keys.map((key) => ({ ...key, verify: portable.ed25519Verifier(key.valid.publicKey) }));
  for (const { valid, ofSameKey, verify } of [...verifiers, ...verifiers.slice(0, 1)]) {
    for (let count = 0; count < portable.CHECKS_BEFORE_TABLE; count += 1) {
      expect(verify(valid.message, valid.signature)).toBe(true);
    }
    expect(misjudged(() => verify, ofSameKey)).toEqual([]);
  }
});

test.each([
  ["multiplies by the cofactor", () => Promise.resolve(true)],
  ["has no Ed25519", () => Promise.reject(new DOMException("unknown algorithm", "NotSupportedError"))],
])("the WebCrypto of a browser that %s decides nothing", async (name, verify) => {
  const spy = vi.spyOn(crypto.subtle, "verify").mockImplementation(verify);
  onTestFinished(() => spy.mockRestore());
  // A module of its own, because it asks the browser only once.
  const web = await import(/* @vite-ignore */ `../src/platform/portable/web-crypto.ts?${name.replaceAll(" ", "-")}`);
  const { publicKey, message, signature } = malformedVectors()[0] ?? expect.fail();
  expect(await web.ed25519BackgroundVerifier(publicKey)(message, signature)).toBe(false);
  expect(spy).toHaveBeenCalledOnce();
});
