/** The initiator of `Noise_XX_25519_ChaChaPoly_SHA256`, with the names of revision 34 of the Noise specification. */
import { assert, joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { hkdfSha256, sha256 } from "@aspenjs/runtime/internal/crypto";
import { chacha20poly1305, x25519 } from "@aspenjs/runtime/internal/noise";
import { viewOf } from "./byte-reader.ts";

export const KEY_BYTES = 32;
export const TAG_BYTES = 16;
const NONCE_BYTES = 12;
/** This name has exactly the length of a SHA-256 hash, so Noise uses it unhashed as the initial handshake hash. */
const PROTOCOL_NAME = "Noise_XX_25519_ChaChaPoly_SHA256";
const NO_BYTES = new Uint8Array(0);

export interface KeyPair {
  readonly secretKey: Uint8Array;
  readonly publicKey: Uint8Array;
}

export function keyPairOf(secretKey: Uint8Array): KeyPair {
  return { secretKey, publicKey: x25519.getPublicKey(secretKey) };
}

/** One direction of a channel. Each message has the next nonce, so none can be repeated, dropped or moved (TW2). */
export class CipherState {
  readonly #key: Uint8Array;
  #count = 0n;

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  encrypt(plaintext: Uint8Array, associatedData: Uint8Array = NO_BYTES): Uint8Array {
    return chacha20poly1305(this.#key, this.#nextNonce(), associatedData).encrypt(plaintext);
  }

  /**
   * Decrypts the next message, or returns `undefined` if it is not authentic. The channel cannot be used after that.
   */
  decrypt(ciphertext: Uint8Array, associatedData: Uint8Array = NO_BYTES): Uint8Array | undefined {
    const cipher = chacha20poly1305(this.#key, this.#nextNonce(), associatedData);
    try {
      return cipher.decrypt(ciphertext);
    } catch {
      return undefined;
    }
  }

  #nextNonce(): Uint8Array {
    const nonce = new Uint8Array(NONCE_BYTES);
    viewOf(nonce).setBigUint64(4, this.#count, true);
    this.#count += 1n;
    return nonce;
  }
}

export interface Ciphers {
  readonly outgoing: CipherState;
  readonly incoming: CipherState;
}

/**
 * The content of the handshake's second message. The responder has proved that it has the secret of `staticKey`, but
 * only the signature in the payload can prove which peer that key belongs to.
 */
export interface SecondMessage {
  readonly staticKey: Uint8Array;
  readonly payload: Uint8Array;
}

/**
 * The initiator's side of one Noise handshake. Call `writeFirst`, `readSecond` and `writeThird` once each, in this
 * order.
 */
export class NoiseInitiator {
  readonly #static: KeyPair;
  readonly #ephemeral: KeyPair;
  #chainingKey: Uint8Array = textToBytes(PROTOCOL_NAME);
  #hash: Uint8Array = this.#chainingKey;
  #responder: { readonly ephemeralKey: Uint8Array; readonly cipher: CipherState } | undefined;

  constructor(staticKeys: KeyPair, ephemeralKeys: KeyPair, prologue: Uint8Array = NO_BYTES) {
    this.#static = staticKeys;
    this.#ephemeral = ephemeralKeys;
    this.#mixHash(prologue);
  }

  /** Returns the first handshake message (`-> e` in Noise's notation). Its payload is not encrypted. */
  writeFirst(payload: Uint8Array = NO_BYTES): Uint8Array {
    this.#mixHash(this.#ephemeral.publicKey);
    this.#mixHash(payload);
    return joinBytes([this.#ephemeral.publicKey, payload]);
  }

  /**
   * Reads the second handshake message (`<- e, ee, s, es` in Noise's notation). Returns `undefined` if it is not
   * authentic.
   */
  readSecond(message: Uint8Array): SecondMessage | undefined {
    const payloadAt = 2 * KEY_BYTES + TAG_BYTES;
    if (message.byteLength < payloadAt + TAG_BYTES) return undefined;
    const ephemeralKey = message.slice(0, KEY_BYTES);
    this.#mixHash(ephemeralKey);
    const keyCipher = this.#mixKey(this.#ephemeral, ephemeralKey);
    const staticKey = keyCipher && this.#decryptAndHash(keyCipher, message.subarray(KEY_BYTES, payloadAt));
    if (staticKey === undefined) return undefined;
    const cipher = this.#mixKey(this.#ephemeral, staticKey);
    const payload = cipher && this.#decryptAndHash(cipher, message.subarray(payloadAt));
    if (cipher === undefined || payload === undefined) return undefined;
    this.#responder = { ephemeralKey, cipher };
    return { staticKey, payload };
  }

  /** Returns the third handshake message (`-> s, se` in Noise's notation), and the ciphers for all later messages. */
  writeThird(payload: Uint8Array): Ciphers & { readonly message: Uint8Array } {
    assert(this.#responder !== undefined, "the third message follows an authentic second one");
    const staticKey = this.#encryptAndHash(this.#responder.cipher, this.#static.publicKey);
    const cipher = this.#mixKey(this.#static, this.#responder.ephemeralKey);
    assert(cipher !== undefined, "the ephemeral key was usable in the second message");
    const message = joinBytes([staticKey, this.#encryptAndHash(cipher, payload)]);
    const [outgoing, incoming] = this.#derive(NO_BYTES);
    return { message, outgoing: new CipherState(outgoing), incoming: new CipherState(incoming) };
  }

  #mixHash(data: Uint8Array): void {
    this.#hash = sha256(joinBytes([this.#hash, data]));
  }

  /**
   * Mixes a Diffie-Hellman secret into the chaining key, and returns the resulting cipher. Returns `undefined` for a
   * public key of low order, for which anyone could compute the secret.
   */
  #mixKey({ secretKey }: KeyPair, publicKey: Uint8Array): CipherState | undefined {
    let secret: Uint8Array;
    try {
      secret = x25519.getSharedSecret(secretKey, publicKey);
    } catch {
      return undefined;
    }
    const [chainingKey, key] = this.#derive(secret);
    this.#chainingKey = chainingKey;
    return new CipherState(key);
  }

  #derive(secret: Uint8Array): readonly [Uint8Array, Uint8Array] {
    const keys = hkdfSha256(secret, this.#chainingKey, NO_BYTES, 2 * KEY_BYTES);
    return [keys.subarray(0, KEY_BYTES), keys.subarray(KEY_BYTES)];
  }

  #encryptAndHash(cipher: CipherState, plaintext: Uint8Array): Uint8Array {
    const ciphertext = cipher.encrypt(plaintext, this.#hash);
    this.#mixHash(ciphertext);
    return ciphertext;
  }

  #decryptAndHash(cipher: CipherState, ciphertext: Uint8Array): Uint8Array | undefined {
    const plaintext = cipher.decrypt(ciphertext, this.#hash);
    this.#mixHash(ciphertext);
    return plaintext;
  }
}
