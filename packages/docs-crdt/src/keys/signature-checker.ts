import { encodeRow, type Row } from "@aspenjs/codec";
import { verifierOf } from "@aspenjs/protocol/internal";
import { bytesToLatin1, joinBytes } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import { keyBytes, type KeyId } from "./key-id.ts";

const KEYS_MAX = 1_000;
const REPEATED_MAX = 10_000;

/** Checks signatures. Remembers the keys it has seen, and the signatures that come again and again. */
export class SignatureChecker {
  readonly #verifiers = new Map<KeyId, ReturnType<typeof verifierOf>>();
  readonly #repeated = new Set<string>();

  isValid(signer: KeyId, row: Row, signature: Uint8Array): boolean {
    return this.#verifierOf(signer)(encodeRow(row), signature);
  }

  /** For signatures that come with every entry of an author or every message of a peer. */
  isValidAgain(signer: KeyId, row: Row, signature: Uint8Array): boolean {
    const message = encodeRow(row);
    const name = bytesToLatin1(sha256(joinBytes([keyBytes(signer), signature, message])));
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
