/**
 * The dialling side of libp2p's Noise over a byte stream: it selects the protocol, authenticates the peer, and then
 * encrypts records. It does no I/O. Keeps the invariants TW1 to TW3 of SPEC.md.
 */
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { ByteReader } from "./byte-reader.ts";
import { provenPeerOf, type Credentials } from "./identity-proof.ts";
import { NoiseInitiator, TAG_BYTES, type Ciphers, type KeyPair } from "./noise.ts";
import { ProtocolSelection } from "./protocol-selection.ts";
import { recordOf, RecordReader } from "./records.ts";

export const PLAINTEXT_BYTES_MAX = 65_535 - TAG_BYTES;

export interface NoiseChannelInit {
  readonly credentials: Credentials;
  /** The ephemeral Noise keys, which must be new for each channel. */
  readonly ephemeralKeys: KeyPair;
  readonly send: (bytes: Uint8Array<ArrayBuffer>) => void;
  /**
   * Returns an error if the peer must be refused. It is called after the peer has authenticated, and before the peer
   * learns who this side is.
   */
  readonly refusalOf: (peerId: PeerId) => AspenError | undefined;
  /** Called when the handshake is complete. From then on, `write` may be called. */
  readonly onSecured: (peerId: PeerId) => void;
  /** Called with each decrypted record. If it returns an error, the channel ends. */
  readonly onPlaintext: (bytes: Uint8Array) => AspenError | undefined;
}

export class NoiseChannel {
  readonly #init: NoiseChannelInit;
  readonly #reader = new ByteReader();
  readonly #records = new RecordReader(this.#reader);
  readonly #selection = new ProtocolSelection("/noise");
  readonly #handshake: NoiseInitiator;
  #ciphers: Ciphers | undefined;
  #fault: AspenError | undefined;

  constructor(init: NoiseChannelInit) {
    this.#init = init;
    this.#handshake = new NoiseInitiator(init.credentials.staticKeys, init.ephemeralKeys);
  }

  /**
   * Sends the proposal to use Noise together with the first handshake message. It need not wait for the answer to the
   * proposal, because nodes offer no other encryption.
   */
  start(): void {
    this.#init.send(Uint8Array.of(...this.#selection.proposal, ...recordOf(this.#handshake.writeFirst())));
  }

  /**
   * Processes received bytes, and returns an error if the channel has failed. After the first error, nothing more is
   * read.
   */
  push(bytes: Uint8Array): AspenError | undefined {
    this.#fault ??= this.#read(bytes);
    return this.#fault;
  }

  write(plaintext: Uint8Array): void {
    assert(this.#ciphers !== undefined, "nothing is sent before the peer has authenticated");
    assert(plaintext.byteLength <= PLAINTEXT_BYTES_MAX, "a write fits one record");
    this.#init.send(recordOf(this.#ciphers.outgoing.encrypt(plaintext)));
  }

  #read(bytes: Uint8Array): AspenError | undefined {
    this.#reader.push(bytes);
    if (!this.#selection.read(this.#reader)) return new AspenError("unavailable", "the server is not an Aspen node");
    for (let record = this.#records.next(); record !== undefined; record = this.#records.next()) {
      const fault = this.#ciphers === undefined ? this.#authenticate(record) : this.#decrypt(this.#ciphers, record);
      if (fault !== undefined) return fault;
    }
    return undefined;
  }

  #authenticate(record: Uint8Array): AspenError | undefined {
    const { credentials, send, refusalOf, onSecured } = this.#init;
    const second = this.#handshake.readSecond(record);
    const peerId = second && provenPeerOf(second);
    if (peerId === undefined) return new AspenError("unavailable", "the server has not proved its identity");
    const refusal = refusalOf(peerId);
    if (refusal !== undefined) return refusal;
    const { message, ...ciphers } = this.#handshake.writeThird(credentials.payload);
    this.#ciphers = ciphers;
    send(recordOf(message));
    onSecured(peerId);
    return undefined;
  }

  #decrypt({ incoming }: Ciphers, record: Uint8Array): AspenError | undefined {
    const plaintext = incoming.decrypt(record);
    if (plaintext === undefined) return new AspenError("unavailable", "a record was changed on its way");
    return this.#init.onPlaintext(plaintext);
  }
}
