import type { PeerEvent, PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { ClientTransport } from "../connections/client-transport.ts";

type Method<Name extends "connect" | "openStream" | "request"> = ClientTransport[Name];

/** Forwards to the transport of a lazy client's current start. While the client is stopped, no peer is connected. */
export class DeferredTransport implements ClientTransport {
  readonly isLocal: boolean;
  readonly stop: () => Promise<void>;
  readonly #listeners = new Set<(event: PeerEvent) => void>();
  #current: { readonly transport: ClientTransport; readonly stopListening: () => void } | undefined;

  constructor(isLocal: boolean, stop: () => Promise<void>) {
    this.isLocal = isLocal;
    this.stop = stop;
  }

  get connectedPeers(): readonly PeerId[] {
    return this.#current?.transport.connectedPeers ?? [];
  }

  attach(transport: ClientTransport): void {
    this.#current = { transport, stopListening: transport.onPeerEvent((event) => this.#emit(event)) };
  }

  /**
   * Lets go of the current transport, and reports its peers as disconnected. Stopping that transport is up to its
   * owner.
   */
  detach(): void {
    const peerIds = this.connectedPeers;
    this.#current?.stopListening();
    this.#current = undefined;
    for (const peerId of peerIds) this.#emit({ kind: "disconnected", peerId });
  }

  readonly refusalOf = (address: string): AspenError | undefined => this.#current?.transport.refusalOf?.(address);

  readonly connect: Method<"connect"> = (address, options) =>
    this.#current?.transport.connect(address, options) ?? notConnected();

  readonly request: Method<"request"> = (peerId, protocol, body, options) =>
    this.#current?.transport.request(peerId, protocol, body, options) ?? notConnected();

  readonly openStream: Method<"openStream"> = (peerId, protocol, header, options) =>
    this.#current?.transport.openStream(peerId, protocol, header, options) ?? notConnected();

  async disconnect(peerId: PeerId): Promise<void> {
    await this.#current?.transport.disconnect(peerId);
  }

  onPeerEvent(listener: (event: PeerEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #emit(event: PeerEvent): void {
    for (const listener of [...this.#listeners]) listener(event);
  }
}

function notConnected(): Promise<never> {
  return Promise.reject(new AspenError("unavailable", "the client is not connected"));
}
