/** A socket with the listening side of Noise behind it. A test writes the frames of Yamux itself. */
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { hkdfSha256, sha256 } from "@aspenjs/runtime/internal/crypto";
import { x25519 } from "@aspenjs/runtime/internal/noise";
import { viewOf } from "../../src/websocket/byte-reader.ts";
import { createCredentials, type Credentials } from "../../src/websocket/identity-proof.ts";
import { CipherState, keyPairOf, type Ciphers } from "../../src/websocket/noise.ts";
import { ProtocolSelection } from "../../src/websocket/protocol-selection.ts";
import { recordOf } from "../../src/websocket/records.ts";

const NO_BYTES = new Uint8Array(0);
const NOISE = new ProtocolSelection("/noise").proposal;
const SESSION = new ProtocolSelection("/aspen/session/1").proposal;
export const [DATA, WINDOW_UPDATE, PING, GO_AWAY] = [0, 1, 2, 3];
export const [SYN, ACK, FIN, RESET] = [1, 2, 4, 8];

export const credentialsOf = (seed: number): Credentials => createCredentials(undefined, new SeededRandom(seed));

export function header(type: number, flags: number, length: number, id = type < PING ? 1 : 0): Uint8Array {
  const bytes = Uint8Array.of(0, type, 0, flags, 0, 0, 0, id, 0, 0, 0, 0);
  viewOf(bytes).setUint32(8, length);
  return bytes;
}

export const dataFrame = (data: Uint8Array, flags = 0): Uint8Array =>
  joinBytes([header(DATA, flags, data.byteLength), data]);

/** The second message of the handshake, and the ciphers of its sender. It does not read the third one. */
function respond({ staticKeys, payload }: Credentials, theirKey: Uint8Array): Ciphers & { message: Uint8Array } {
  const ephemeral = keyPairOf(new Uint8Array(32).fill(7));
  let chainingKey: Uint8Array = textToBytes("Noise_XX_25519_ChaChaPoly_SHA256");
  let hash: Uint8Array = chainingKey;
  const mixHash = (data: Uint8Array): Uint8Array => {
    hash = sha256(joinBytes([hash, data]));
    return data;
  };
  const mixKey = (secretKey: Uint8Array, publicKey: Uint8Array): CipherState => {
    const keys = hkdfSha256(x25519.getSharedSecret(secretKey, publicKey), chainingKey, NO_BYTES, 64);
    chainingKey = keys.subarray(0, 32);
    return new CipherState(keys.subarray(32));
  };
  for (const data of [NO_BYTES, theirKey, NO_BYTES, ephemeral.publicKey]) mixHash(data);
  const staticKey = mixHash(mixKey(ephemeral.secretKey, theirKey).encrypt(staticKeys.publicKey, hash));
  const proof = mixHash(mixKey(staticKeys.secretKey, theirKey).encrypt(payload, hash));
  mixKey(ephemeral.secretKey, PAGE.staticKeys.publicKey);
  const keys = hkdfSha256(NO_BYTES, chainingKey, NO_BYTES, 64);
  return {
    message: joinBytes([ephemeral.publicKey, staticKey, proof]),
    incoming: new CipherState(keys.subarray(0, 32)),
    outgoing: new CipherState(keys.subarray(32)),
  };
}

export const PAGE = credentialsOf(1);
export const NODE = credentialsOf(2);

export interface SentFrame {
  readonly type: number;
  readonly flags: number;
  readonly length: number;
}

export class ScriptedSocket extends EventTarget {
  binaryType = "blob" as const;
  bufferedAmount = 0;
  readyState = 0;
  /** The messages of the page. */
  readonly sent: Uint8Array[] = [];
  #ciphers: Ciphers | undefined;

  send(bytes: Uint8Array): void {
    this.sent.push(bytes);
  }

  /** As on a network that is gone, no `close` event follows. */
  close(): void {
    this.readyState = 2;
  }

  get isClosed(): boolean {
    return this.readyState >= 2;
  }

  open(): void {
    this.readyState = 1;
    this.dispatchEvent(new Event("open"));
  }

  end(code = 1_006): void {
    this.readyState = 3;
    this.dispatchEvent(Object.assign(new Event("close"), { code }));
  }

  receive(data: Uint8Array | string): void {
    this.dispatchEvent(
      new MessageEvent("message", { data: typeof data === "string" ? data : new Uint8Array(data).buffer }),
    );
  }

  /** Opens, and answers the first message of the handshake. */
  authenticate(credentials = NODE): void {
    this.open();
    const { message, ...ciphers } = respond(credentials, (this.sent.shift() ?? NO_BYTES).subarray(-32));
    this.#ciphers = ciphers;
    this.receive(joinBytes([NOISE, recordOf(message)]));
  }

  /** Completes the dial. `early` is data of the session in the same record. */
  accept(early: Uint8Array = NO_BYTES): void {
    this.authenticate();
    this.sent.shift();
    this.receive(this.seal(dataFrame(joinBytes([SESSION, early]), ACK)));
    this.takeFrames();
  }

  seal(plaintext: Uint8Array): Uint8Array {
    return recordOf(this.#ciphers?.outgoing.encrypt(plaintext) ?? NO_BYTES);
  }

  takeFrames(): SentFrame[] {
    return this.sent.splice(0).map((message) => {
      const view = viewOf(this.#ciphers?.incoming.decrypt(message.subarray(2)) ?? NO_BYTES);
      return { type: view.getUint8(1), flags: view.getUint16(2), length: view.getUint32(8) };
    });
  }
}
