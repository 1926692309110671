import type { PeerEvent, PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { ClientTransport } from "../connections/client-transport.ts";
import { isSameCluster, type ClusterIdentity } from "./cluster-choice.ts";
import { isWrongSecret, type Introductions } from "./introductions.ts";

interface MemberTransportOptions {
  readonly transport: ClientTransport;
  readonly introductions: Introductions;
  readonly own: () => ClusterIdentity | undefined;
  /** Called when a member was lost or could not be reached. */
  readonly onTrouble: () => void;
  readonly stop: () => Promise<void>;
}

/**
 * The transport as the calls of a client with the secret see it. It has only connections on which a node has proved the
 * secret and shown that it belongs to the client's cluster (CFO4 in SPEC.md).
 */
export class MemberTransport implements ClientTransport {
  readonly stop: () => Promise<void>;
  readonly #options: MemberTransportOptions;
  readonly #members = new Set<PeerId>();
  readonly #listeners = new Set<(event: PeerEvent) => void>();

  constructor(options: MemberTransportOptions) {
    this.#options = options;
    this.stop = options.stop;
    options.transport.onPeerEvent(({ kind, peerId }) => {
      if (kind !== "disconnected") return;
      this.#forget(peerId);
      if (options.own()?.peerIds.includes(peerId) === true) options.onTrouble();
    });
  }

  get connectedPeers(): readonly PeerId[] {
    return [...this.#members];
  }

  readonly refusalOf = (address: string): AspenError | undefined => this.#options.transport.refusalOf?.(address);

  readonly connect: ClientTransport["connect"] = async (address, options) => {
    const { transport, introductions, own, onTrouble } = this.#options;
    let peerId: PeerId | undefined;
    try {
      peerId = await transport.connect(address, options);
      const seen = await introductions.meet(peerId);
      if (!isSameCluster(own(), seen) || !transport.connectedPeers.includes(peerId)) {
        throw new AspenError("unavailable", "the node is not a member of this client's cluster");
      }
      this.#members.add(peerId);
      return peerId;
    } catch (cause) {
      onTrouble();
      if (!(cause instanceof AspenError)) throw cause;
      // If a member rejects the client, for example after a rotation of the secret, calls fail with that error. Any
      // other failure counts as an outage, because the next survey may find the cluster elsewhere.
      const isRefusal = isWrongSecret(cause) || cause.code === "resource_exhausted";
      if (isRefusal && peerId !== undefined && own()?.peerIds.includes(peerId) === true) throw cause;
      throw new AspenError("unavailable", cause.message, { cause });
    }
  };

  readonly request: ClientTransport["request"] = (peerId, protocol, body, options) =>
    this.#members.has(peerId) ? this.#options.transport.request(peerId, protocol, body, options) : notConnected();

  readonly openStream: ClientTransport["openStream"] = (peerId, protocol, header, options) =>
    this.#members.has(peerId) ? this.#options.transport.openStream(peerId, protocol, header, options) : notConnected();

  /** No request reaches the peer from this moment on, even while its connection is still closing. */
  disconnect(peerId: PeerId): Promise<void> {
    this.#forget(peerId);
    return this.#options.transport.disconnect(peerId);
  }

  onPeerEvent(listener: (event: PeerEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #forget(peerId: PeerId): void {
    if (!this.#members.delete(peerId)) return;
    for (const listener of [...this.#listeners]) listener({ kind: "disconnected", peerId });
  }
}

function notConnected(): Promise<never> {
  return Promise.reject(new AspenError("unavailable", "the connection was lost"));
}
