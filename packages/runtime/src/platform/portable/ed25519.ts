/**
 * Ed25519 (RFC 8032) with the noble library. Signing uses noble directly. Verification uses only its curve arithmetic,
 * with OpenSSL's rules for what the RFC leaves open, because both modes of noble's `verify` multiply by the cofactor
 * and so accept signatures that Node.js refuses.
 */
import { ed25519 } from "@noble/curves/ed25519.js";
import { bytesToNumberLE, equalBytes } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";
import type { Ed25519Signer, Ed25519Verifier } from "../../crypto/primitives.ts";

type Point = typeof ed25519.Point.BASE;

const POINT_BYTES = 32;
const SIGNATURE_BYTES = 64;
/**
 * A key gets a table of precomputed multiples after this many valid signatures. Building it costs as much as several
 * checks, and makes each further check much faster.
 */
export const CHECKS_BEFORE_TABLE = 16;
const TABLE_WINDOW_BITS = 6;
/** The most keys that have a precomputed table at a time. Each table takes about 300 kB. */
export const TABLES_MAX = 16;

/** One function for each precomputed table, oldest first, that discards the table. */
const tableDrops: (() => void)[] = [];

export function ed25519Signer(seed: Uint8Array): Ed25519Signer {
  // The seed is copied, because the caller may erase or reuse its bytes.
  const secretKey = new Uint8Array(seed);
  return { publicKey: ed25519.getPublicKey(secretKey), sign: (message) => ed25519.sign(message, secretKey) };
}

export function ed25519Verifier(publicKey: Uint8Array): Ed25519Verifier {
  const { BASE, Fn } = ed25519.Point;
  const keyBytes = new Uint8Array(publicKey);
  const plainKey = pointOf(keyBytes);
  if (plainKey === undefined) return () => false;
  let key = plainKey;
  let validCount = 0;
  const addTable = (): void => {
    // The table goes on a copy of the point so that it can be dropped, because noble keeps a table as long as its point
    // exists.
    key = ed25519.Point.fromAffine(plainKey.toAffine()).precompute(TABLE_WINDOW_BITS);
    if (tableDrops.length === TABLES_MAX) tableDrops.shift()?.();
    tableDrops.push(() => {
      key = plainKey;
      validCount = 0;
    });
  };
  return (message, signature) => {
    if (signature.byteLength !== SIGNATURE_BYTES) return false;
    const commitment = signature.subarray(0, POINT_BYTES);
    const response = bytesToNumberLE(signature.subarray(POINT_BYTES));
    if (response >= Fn.ORDER) return false;
    const expected = BASE.multiplyUnsafe(response).subtract(
      key.multiplyUnsafe(scalarOf(commitment, keyBytes, message)),
    );
    if (!equalBytes(expected.toBytes(), commitment)) return false;
    validCount += 1;
    if (validCount === CHECKS_BEFORE_TABLE) addTable();
    return true;
  };
}

function scalarOf(...pieces: readonly Uint8Array[]): bigint {
  const hash = sha512.create();
  for (const piece of pieces) hash.update(piece);
  return ed25519.Point.Fn.create(bytesToNumberLE(hash.digest()));
}

/** Accepts encodings that are not canonical, as OpenSSL does. Returns `undefined` for bytes that are not on the curve. */
function pointOf(bytes: Uint8Array): Point | undefined {
  try {
    return ed25519.Point.fromBytes(bytes, true);
  } catch {
    return undefined;
  }
}
