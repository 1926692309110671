import type { PeerId, ProtocolHandlers } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { createSeededRandom } from "../src/testing/transport-harness.ts";
import { Endpoint } from "../src/endpoint.ts";
import type { LinkReceiver, SessionBackend, SessionLink } from "../src/session-backend.ts";

export interface LinkSpeed {
  readonly bytesPerMs: number;
  /** One way. */
  readonly delayMs: number;
}

/** What the system takes from a program before the link has carried it. */
const SYSTEM_BUFFER_BYTES = 4 * 1_048_576;
const PIECE_BYTES = 16_384;

/** One direction: carries one piece after the other, and each arrives after the delay. */
class SlowDirection {
  readonly #clock: Clock;
  readonly #onWritable: () => void;
  speed: LinkSpeed;
  receiver: LinkReceiver | undefined;
  #waitingBytes = 0;
  #isWriterWaiting = false;
  #freeAtMs = 0;
  #lastAtMs = 0;
  readonly #pieces: Uint8Array[] = [];

  constructor(clock: Clock, speed: LinkSpeed, onWritable: () => void) {
    this.#clock = clock;
    this.speed = speed;
    this.#onWritable = onWritable;
  }

  write(bytes: Uint8Array): boolean {
    for (let start = 0; start < bytes.byteLength; start += PIECE_BYTES) {
      this.#carry(bytes.subarray(start, start + PIECE_BYTES));
    }
    this.#isWriterWaiting = this.#waitingBytes >= SYSTEM_BUFFER_BYTES;
    return !this.#isWriterWaiting;
  }

  #carry(piece: Uint8Array): void {
    const nowMs = this.#clock.nowMs();
    this.#waitingBytes += piece.byteLength;
    this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + piece.byteLength / this.speed.bytesPerMs;
    this.#lastAtMs = Math.max(this.#lastAtMs, this.#freeAtMs + this.speed.delayMs);
    this.#pieces.push(piece);
    this.#clock.setTimer(this.#lastAtMs - nowMs, () => {
      const arrived = this.#pieces.shift();
      assert(arrived !== undefined, "one piece for each timer");
      this.#waitingBytes -= arrived.byteLength;
      this.receiver?.onData(arrived);
      if (!this.#isWriterWaiting || this.#waitingBytes >= SYSTEM_BUFFER_BYTES) return;
      this.#isWriterWaiting = false;
      this.#onWritable();
    });
  }
}

class SlowLink implements SessionLink {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  readonly outgoing: SlowDirection;
  readonly #incoming: () => SlowDirection;

  constructor(peerId: PeerId, isDialer: boolean, clock: Clock, speed: LinkSpeed, incoming: () => SlowDirection) {
    this.peerId = peerId;
    this.isDialer = isDialer;
    this.#incoming = incoming;
    this.outgoing = new SlowDirection(clock, speed, () => incoming().receiver?.onWritable());
  }

  attach(receiver: LinkReceiver): void {
    this.#incoming().receiver = receiver;
  }

  write(bytes: Uint8Array): boolean {
    return this.outgoing.write(bytes);
  }

  close(): void {
    this.#incoming().receiver = undefined;
  }
}

export interface SlowPair {
  readonly client: Endpoint;
  readonly server: Endpoint;
  /** Both directions from now on. */
  setSpeed(speed: LinkSpeed): void;
}

/** Two endpoints that are connected over a link of this speed. */
export async function connectSlowly(
  clock: Clock & { settle<Value>(promise: Promise<Value>): Promise<Value> },
  speed: LinkSpeed,
  serverHandlers: Readonly<Record<string, ProtocolHandlers>>,
): Promise<SlowPair> {
  const links: SlowLink[] = [];
  let onServerLink: ((link: SessionLink) => void) | undefined;
  const backendOf = (localPeerId: PeerId): SessionBackend => ({
    localPeerId,
    addresses: [localPeerId],
    start: (onLink) => {
      if (localPeerId === "server") onServerLink = onLink;
      return Promise.resolve();
    },
    stop: () => Promise.resolve(),
    peerIdOf: (address) => address,
    dial: (address) => {
      if (address !== "server" || onServerLink === undefined) {
        return Promise.reject(new AspenError("unavailable", "only the server listens"));
      }
      const near: SlowLink = new SlowLink("server", true, clock, speed, () => far.outgoing);
      const far: SlowLink = new SlowLink("client", false, clock, speed, () => near.outgoing);
      links.push(near, far);
      onServerLink(far);
      return Promise.resolve(near);
    },
  });
  const gate = { mayConnect: () => true, mayUse: () => true };
  const endpointOf = (peerId: PeerId, seed: number) =>
    new Endpoint(backendOf(peerId), { gate, clock, random: createSeededRandom(seed) });
  const [client, server] = [endpointOf("client", 1), endpointOf("server", 2)];
  for (const [protocol, handlers] of Object.entries(serverHandlers)) server.handle(protocol, handlers);
  await Promise.all([client.start(), server.start()]);
  assert((await clock.settle(client.connect("server", { deadlineMs: 5_000 }))) === "server", "the server answers");
  return {
    client,
    server,
    setSpeed: (changed) => {
      for (const link of links) link.outgoing.speed = changed;
    },
  };
}
