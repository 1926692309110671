/**
 * The secret that all nodes of a cluster share, and the keys derived from it with HKDF-SHA256 (RFC 5869). A holder of
 * the secret can join the cluster and sign tickets. Each purpose has its own key, which discloses neither the secret
 * nor another key (PS1). Only explicit calls return the secret, so that it is not printed by accident (PS2).
 */
import { decodeBase32 } from "@aspenjs/codec/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { createSecretKey, hkdfSha256, type KeyObject } from "@aspenjs/runtime/internal/crypto";
import { protocolLimits } from "../limits.ts";
import { decodeHex, encodeHex } from "../text/hex.ts";

const KEY_BYTES = 32;
const NO_SALT = new Uint8Array();
const NAME_BYTES = protocolLimits.secretNameBytes;
const PLACEHOLDER = "[cluster secret]";
const TEXT_CHARACTERS_MAX = 2 * protocolLimits.secretBytesMax;

const textEncoder = new TextEncoder();

/** The secret that all nodes of a cluster share. Anyone who has it can join the cluster and sign tickets. */
export class ClusterSecret {
  readonly #bytes: Uint8Array;

  private constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  static generate(random: Random): ClusterSecret {
    return ClusterSecret.fromBytes(random.bytes(protocolLimits.secretBytesMin));
  }

  /** @throws AspenError `invalid_request`; the message does not contain the secret */
  static fromBytes(bytes: Uint8Array): ClusterSecret {
    const { secretBytesMin: min, secretBytesMax: max } = protocolLimits;
    if (bytes.byteLength < min || bytes.byteLength > max) {
      throw new AspenError("invalid_request", `a cluster secret has ${min} to ${max} bytes`, {
        details: { size: bytes.byteLength, min, max },
      });
    }
    return new ClusterSecret(Uint8Array.from(bytes));
  }

  /**
   * Reads hex or base32 without padding, in upper or lower case, with white space around it. Text that consists of hex
   * digits and is long enough for a secret in hex is read as hex.
   * @throws AspenError `invalid_request`; the message does not contain the secret
   */
  static parse(text: string): ClusterSecret {
    const digits = text.trim().toLowerCase();
    const bytes = digits.length > TEXT_CHARACTERS_MAX ? undefined : decodeDigits(digits);
    if (bytes === undefined) throw new AspenError("invalid_request", "a cluster secret is written in hex or base32");
    return ClusterSecret.fromBytes(bytes);
  }

  /** The secret itself, as lower-case hex, for the file that stores it. */
  format(): string {
    return encodeHex(this.#bytes);
  }

  /** Returns a copy of the bytes of the secret. */
  bytes(): Uint8Array {
    return Uint8Array.from(this.#bytes);
  }

  /** Returns the key with which a node proves to other nodes that it knows the secret. */
  admissionKey(): KeyObject {
    return createSecretKey(this.#derive("aspen/admission/1"));
  }

  /** Returns the key that signs tickets. */
  ticketKey(): KeyObject {
    return createSecretKey(this.#derive("aspen/ticket/1"));
  }

  /** The name of the cluster's gossip topic. It is public; nothing can be learned from it. */
  gossipTopic(): string {
    return `aspen/${encodeHex(this.#derive("aspen/gossip-topic/1"))}`;
  }

  /** The key of the cluster's DHT, which is a private network of libp2p. */
  hashTableKey(): Uint8Array {
    return this.#derive("aspen/hash-table/1");
  }

  /** Identifies the secret without disclosing it: 16 bytes as lower-case hex. */
  name(): string {
    return encodeHex(this.#derive("aspen/secret-name/1").subarray(0, NAME_BYTES));
  }

  toString(): string {
    return PLACEHOLDER;
  }

  toJSON(): string {
    return PLACEHOLDER;
  }

  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return PLACEHOLDER;
  }

  #derive(label: string): Uint8Array {
    const key = hkdfSha256(this.#bytes, NO_SALT, textEncoder.encode(label), KEY_BYTES);
    assert(key.byteLength === KEY_BYTES, "a derived key has its full length");
    return key;
  }
}

function decodeDigits(digits: string): Uint8Array | undefined {
  const fromHex = digits.length >= 2 * protocolLimits.secretBytesMin ? decodeHex(digits) : undefined;
  return fromHex ?? decodeBase32(digits);
}
