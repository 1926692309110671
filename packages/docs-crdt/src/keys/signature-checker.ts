import { encodeRow, type Row } from "@aspenjs/codec";
import { verifierOf } from "@aspenjs/protocol/internal";
import type { Clock } from "@aspenjs/runtime";
import { bytesToLatin1, joinBytes } from "@aspenjs/runtime/internal";
import { ed25519BackgroundVerifier, sha256 } from "@aspenjs/runtime/internal/crypto";
import { keyBytes, type KeyId } from "./key-id.ts";

const KEYS_MAX = 1_000;
const REPEATED_MAX = 10_000;
/** How many signatures are checked in JavaScript before yielding to the event loop. Each takes a few milliseconds. */
const TASK_CHECKS_MAX = 8;

type BackgroundVerifier = ReturnType<NonNullable<typeof ed25519BackgroundVerifier>>;

interface SignedRow {
  readonly signer: KeyId;
  readonly row: Row;
  readonly signature: Uint8Array;
}

/** Verifies signatures. It caches the verifier of each public key, and the results for signatures that recur. */
export class SignatureChecker {
  readonly #verifiers = new Map<KeyId, ReturnType<typeof verifierOf>>();
  readonly #repeated = new Set<string>();
  readonly #backgroundVerifiers = new Map<KeyId, BackgroundVerifier>();
  /** The results of `checkAhead`, each kept until `isValid` asks for it. */
  readonly #checked = new Map<string, boolean>();
  /** Whether `checkAhead` is of use. It is false on platforms where the synchronous check is fast native code. */
  readonly canCheckAhead = ed25519BackgroundVerifier !== undefined;

  isValid(signer: KeyId, row: Row, signature: Uint8Array): boolean {
    const message = encodeRow(row);
    if (this.#checked.size === 0) return this.#verifierOf(signer)(message, signature);
    const name = nameOf(signer, message, signature);
    const known = this.#checked.get(name);
    this.#checked.delete(name);
    return known ?? this.#verifierOf(signer)(message, signature);
  }

  /**
   * Verifies signatures in the background and caches the results for `isValid`. A signature that the platform's
   * asynchronous verifier does not confirm is checked in JavaScript, a few in each task of the event loop.
   */
  async checkAhead(signed: readonly SignedRow[], clock: Pick<Clock, "defer">): Promise<void> {
    const checks = signed.map(({ signer, row, signature }) => ({ signer, message: encodeRow(row), signature }));
    const confirmations = await Promise.all(
      checks.map(
        async ({ signer, message, signature }) => await this.#backgroundVerifierOf(signer)?.(message, signature),
      ),
    );
    let slowCount = 0;
    for (const [index, { signer, message, signature }] of checks.entries()) {
      const isConfirmed = confirmations[index] === true;
      if (!isConfirmed) slowCount += 1;
      if (!isConfirmed && slowCount % TASK_CHECKS_MAX === 0) await new Promise<void>((resolve) => clock.defer(resolve));
      if (this.#checked.size >= REPEATED_MAX) this.#checked.clear();
      this.#checked.set(
        nameOf(signer, message, signature),
        isConfirmed || this.#verifierOf(signer)(message, signature),
      );
    }
  }

  /** Verifies a signature that recurs, as with every entry of an author or message of a peer, and caches a success. */
  isValidAgain(signer: KeyId, row: Row, signature: Uint8Array): boolean {
    const message = encodeRow(row);
    const name = nameOf(signer, message, signature);
    if (this.#repeated.has(name)) return true;
    if (!this.#verifierOf(signer)(message, signature)) return false;
    if (this.#repeated.size >= REPEATED_MAX) this.#repeated.clear();
    this.#repeated.add(name);
    return true;
  }

  #backgroundVerifierOf(signer: KeyId): BackgroundVerifier | undefined {
    const verifier = this.#backgroundVerifiers.get(signer) ?? ed25519BackgroundVerifier?.(keyBytes(signer));
    if (this.#backgroundVerifiers.size >= KEYS_MAX) this.#backgroundVerifiers.clear();
    if (verifier !== undefined) this.#backgroundVerifiers.set(signer, verifier);
    return verifier;
  }

  #verifierOf(signer: KeyId): ReturnType<typeof verifierOf> {
    const known = this.#verifiers.get(signer);
    if (known !== undefined) return known;
    const verifier = verifierOf(keyBytes(signer));
    if (this.#verifiers.size >= KEYS_MAX) this.#verifiers.clear();
    this.#verifiers.set(signer, verifier);
    return verifier;
  }
}

function nameOf(signer: KeyId, message: Uint8Array, signature: Uint8Array): string {
  return bytesToLatin1(sha256(joinBytes([keyBytes(signer), signature, message])));
}
