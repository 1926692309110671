/** A SHA-256 of data that arrives in pieces. */
export interface Sha256 {
  update(bytes: Uint8Array): Sha256;
  /** Ends the hash. Call it on a `copy()` to continue afterwards. */
  digest(): Uint8Array;
  copy(): Sha256;
}

/** A private Ed25519 key. */
export interface Ed25519Signer {
  readonly publicKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

/** Checks a signature of one key. It returns `false` for a signature of any other length than 64 bytes. */
export type Ed25519Verifier = (message: Uint8Array, signature: Uint8Array) => boolean;

/**
 * Checks a signature asynchronously, and never rejects. `true` means valid. `false` is not conclusive, so an
 * `Ed25519Verifier` must then decide.
 */
export type Ed25519BackgroundVerifier = (message: Uint8Array, signature: Uint8Array) => Promise<boolean>;
