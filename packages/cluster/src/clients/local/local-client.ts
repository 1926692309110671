import type { ConnectClientOptions, DocumentClient } from "@aspenjs/client";
import { createCoreClient, type CoreClient } from "@aspenjs/client/internal";
import type { LargeValueStore } from "@aspenjs/kv";
import type { PeerId, ProtocolHandlers, Transport, TransportStream } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { withoutToken } from "@aspenjs/runtime/internal";
import type { LocalRoute } from "@aspenjs/transport/internal";
import { localCallerId } from "../../core/network/local-callers.ts";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { TicketIssuer } from "../../core/tickets/ticket-issuer.ts";
import { limits } from "../../limits.ts";
import { forwardingTo } from "./forwarding.ts";
import { LocalTransport } from "./local-transport.ts";

export interface LocalClientDeps {
  readonly transport: Transport;
  readonly directory: PeerDirectory;
  readonly issuer: TicketIssuer;
  /** Rejects with the error of a stream, extended by what the node knows about its cause. */
  readonly reject: (error: unknown) => Promise<never>;
  /** Drops what the node keeps for a connection that has ended. */
  readonly forget: (callerId: PeerId) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export type LocalClientOptions = Pick<ConnectClientOptions, "deadlineMs" | "failure" | "writeFile">;

/** The client of the application that runs this node. It is created when the application first asks for its store. */
export class LocalClient {
  readonly #deps: LocalClientDeps;
  readonly #handlers = new Map<string, ProtocolHandlers>();
  #client: CoreClient | undefined;
  #callerCount = 0;
  #isStopped = false;

  constructor(deps: LocalClientDeps) {
    this.#deps = deps;
  }

  /**
   * The key-value store of this client.
   * @throws AspenError `shutting_down` if the application first asks for it after the node has stopped
   */
  get store(): LargeValueStore {
    return this.#open().store;
  }

  /** The documents of this client. @throws AspenError as `store` */
  get documents(): DocumentClient {
    return this.#open().documents;
  }

  /** Asks the leader to lift the read-only state of a replaced cluster. @throws AspenError */
  async resumeWrites(): Promise<void> {
    await this.#open().resumeWrites();
  }

  /** Registers the handlers of a protocol, both for remote peers and for this in-process client. */
  handle(protocol: string, given: ProtocolHandlers): void {
    const { onStream } = given;
    const serve = async (stream: TransportStream) => onStream?.(stream);
    const handlers: ProtocolHandlers = onStream
      ? { ...given, onStream: (stream) => serve(stream).catch(this.#deps.reject) }
      : given;
    this.#deps.transport.handle(protocol, handlers);
    this.#handlers.set(protocol, handlers);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#client?.close();
  }

  #nextCallerId(): PeerId {
    this.#callerCount += 1;
    return localCallerId(this.#deps.transport.localPeerId, this.#callerCount);
  }

  #open(): CoreClient {
    if (this.#client === undefined && this.#isStopped) throw new AspenError("shutting_down", "the node has stopped");
    this.#client ??= this.createClient();
    return this.#client;
  }

  /**
   * Returns the handlers through which a client in another thread or process reaches a node.
   * @param address that of a member, or `undefined` for this node
   * @throws AspenError
   */
  async route(address: string | undefined): Promise<LocalRoute> {
    const { transport, directory, issuer, forget, clock } = this.#deps;
    const { localPeerId } = transport;
    const peerId = address === undefined ? localPeerId : await this.#peerAt(address);
    // The caller sends its ticket to this peer without asking for a proof, so this node vouches for the peer.
    if (address !== undefined && peerId !== localPeerId && !directory.isNode(peerId)) {
      const message = `the peer at ${withoutToken(address)} is not a member of this node's cluster; check the address`;
      throw new AspenError("unavailable", message);
    }
    const forwarded = [...this.#handlers.keys()].map(
      (name) => [name, forwardingTo(transport, peerId, name, clock)] as const,
    );
    const callerId = this.#nextCallerId();
    return {
      peerId,
      callerId,
      handlers: peerId === localPeerId ? this.#handlers : new Map(forwarded),
      ticket: () => issuer.localTicket(),
      onLost: (listener) =>
        transport.onPeerEvent((event) => {
          if (event.kind === "disconnected" && event.peerId === peerId) listener();
        }),
      close: () => forget(callerId),
    };
  }

  /** Returns the peer at an address, which may be this node itself. @throws AspenError */
  async #peerAt(address: string): Promise<PeerId> {
    const { transport } = this.#deps;
    try {
      return await transport.connect(address, { deadlineMs: limits.dialMs });
    } catch (error) {
      if (error instanceof AspenError && error.details["isOwnAddress"] === true) return transport.localPeerId;
      throw error;
    }
  }

  /** Creates a further in-process client, which the caller closes. It connects when it is first used. */
  createClient(options: LocalClientOptions = {}): CoreClient {
    const { transport: network, directory, issuer, forget, clock, random, logger } = this.#deps;
    const { localPeerId } = network;
    const recorded = () => directory.members.find(({ peerId }) => peerId === localPeerId)?.addresses ?? [];
    const ownAddresses = () => [...network.addresses, ...recorded()];
    const handlers = this.#handlers;
    const transport = new LocalTransport({
      transport: network,
      callerId: this.#nextCallerId(),
      forget,
      handlers,
      ownAddresses,
      gate: directory,
      clock,
      random,
    });
    // Each connection gets a new ticket, so that it is signed with the current secret even after a rotation.
    const nearest = transport.nodeAddress;
    const ticket = () => issuer.localTicket(nearest);
    return createCoreClient({ ...options, ticket, nearest, transport, clock, random, logger, ownsTransport: true });
  }
}
