/**
 * Connects two peers that cannot reach each other but are both connected to this endpoint. It forwards their bytes and
 * cannot read them, because the two peers authenticate and encrypt as on any other link. Keeps the invariants TR1 to
 * TR4 of SPEC.md.
 */
import type { PeerId, Transport, TransportStream } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { A_FUNCTION, anInteger, anObject, aNumber, withMethods } from "@aspenjs/runtime/internal";
import { queueFull, type TransportLimits } from "@aspenjs/tls/internal";

/** A peer opens this stream to a relay. The header names the peer that it wants to reach. */
export const RELAY_PROTOCOL = "/aspen/relay/1";
/** The relay opens this stream to that peer. Its chunks are the bytes of the link. */
export const RELAYED_PROTOCOL = "/aspen/relayed/1";

const NO_HEADER = new Uint8Array(0);

export function relayHeader(target: PeerId): Uint8Array {
  return new TextEncoder().encode(target);
}

/** Forwards bytes between two peers that cannot reach each other. It cannot read them. */
export class Relay {
  readonly #transport: Pick<Transport, "connectedPeers" | "openStream">;
  readonly #limits: TransportLimits;
  readonly #isDesired: (peerId: PeerId) => boolean;
  /**
   * The number of links being forwarded, counted separately for desired peers (such as cluster members) and all others.
   */
  readonly #links = { desired: 0, others: 0 };

  /**
   * Adds the relay's handler to the transport, so the relay must be created before the transport starts.
   * @param isDesired selects the peers that have a separate quota of `relayedLinksMax` links, so that others cannot
   * keep them out
   */
  constructor(
    transport: Pick<Transport, "connectedPeers" | "handle" | "openStream">,
    limits: TransportLimits,
    isDesired: (peerId: PeerId) => boolean = () => false,
  ) {
    withMethods("a Transport", "handle", "openStream")(transport, "transport");
    anObject({ relayedLinksMax: anInteger(), connectTimeoutMs: aNumber() })(limits, "limits");
    A_FUNCTION(isDesired, "isDesired");
    this.#transport = transport;
    this.#limits = limits;
    this.#isDesired = isDesired;
    transport.handle(RELAY_PROTOCOL, { onStream: (stream) => this.#serve(stream) });
  }

  /** Forwards a limited number of links at a time (TR2). */
  async #serve(near: TransportStream): Promise<void> {
    const { relayedLinksMax } = this.#limits;
    const kind = this.#isDesired(near.peerId) ? "desired" : "others";
    if (this.#links[kind] >= relayedLinksMax) throw queueFull("relayed links", relayedLinksMax);
    this.#links[kind] += 1;
    try {
      await this.#join(near);
    } finally {
      this.#links[kind] -= 1;
    }
  }

  async #join(near: TransportStream): Promise<void> {
    const far = await this.#openFarStream(near);
    try {
      await Promise.all([forward(near, far), forward(far, near)]);
    } catch (error) {
      const reason = error instanceof AspenError ? error : new AspenError("unavailable", "the relayed link broke");
      far.abort(reason);
      throw reason;
    }
  }

  /**
   * Opens the stream to the target peer that the header names. A malformed header needs no check of its own, because it
   * matches no connected peer.
   */
  #openFarStream({ header, peerId }: TransportStream): Promise<TransportStream> {
    const target = new TextDecoder().decode(header);
    if (target === peerId || !this.#transport.connectedPeers.includes(target)) {
      throw new AspenError("unavailable", "the peer is not connected to this relay");
    }
    const deadlineMs = this.#limits.connectTimeoutMs;
    return this.#transport.openStream(target, RELAYED_PROTOCOL, NO_HEADER, { deadlineMs });
  }
}

/** Reads the next chunk only when the receiver has room for this one (TR3). */
async function forward(from: TransportStream, to: TransportStream): Promise<void> {
  for await (const chunk of from) await to.write(chunk);
  await to.end();
}
