import { encodeRow, type Row } from "@aspenjs/codec";
import { verifierOf } from "@aspenjs/protocol/internal";
import { bytesToLatin1, joinBytes } from "@aspenjs/runtime/internal";
import { ed25519BackgroundVerifier, sha256 } from "@aspenjs/runtime/internal/crypto";
import { keyBytes, type KeyId } from "./key-id.ts";

const KEYS_MAX = 1_000;
const REPEATED_MAX = 10_000;

/** Checks signatures. Remembers the keys it has seen, and the signatures that come again and again. */
export class SignatureChecker {
  readonly #verifiers = new Map<KeyId, ReturnType<typeof verifierOf>>();
  readonly #repeated = new Set<string>();
  readonly #backgroundVerifiers = new Map<KeyId, ReturnType<NonNullable<typeof ed25519BackgroundVerifier>>>();
  /** Valid signatures that `isValid` has not been asked about yet. */
  readonly #checked = new Set<string>();
  /** Not where the ordinary check is native code. */
  readonly canCheckAhead = ed25519BackgroundVerifier !== undefined;

  isValid(signer: KeyId, row: Row, signature: Uint8Array): boolean {
    const message = encodeRow(row);
    if (this.#checked.size > 0 && this.#checked.delete(nameOf(signer, message, signature))) return true;
    return this.#verifierOf(signer)(message, signature);
  }

  /** Saves the next `isValid` of a valid signature its work. */
  async checkAhead(signer: KeyId, row: Row, signature: Uint8Array): Promise<void> {
    const verifier = this.#backgroundVerifiers.get(signer) ?? ed25519BackgroundVerifier?.(keyBytes(signer));
    if (verifier === undefined) return;
    if (this.#backgroundVerifiers.size >= KEYS_MAX) this.#backgroundVerifiers.clear();
    this.#backgroundVerifiers.set(signer, verifier);
    const message = encodeRow(row);
    if (!(await verifier(message, signature))) return;
    if (this.#checked.size >= REPEATED_MAX) this.#checked.clear();
    this.#checked.add(nameOf(signer, message, signature));
  }

  /** For signatures that come with every entry of an author or every message of a peer. */
  isValidAgain(signer: KeyId, row: Row, signature: Uint8Array): boolean {
    const message = encodeRow(row);
    const name = nameOf(signer, message, signature);
    if (this.#repeated.has(name)) return true;
    if (!this.#verifierOf(signer)(message, signature)) return false;
    if (this.#repeated.size >= REPEATED_MAX) this.#repeated.clear();
    this.#repeated.add(name);
    return true;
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
