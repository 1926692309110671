import type { FoundPeer, NodeId, PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { selectAddresses } from "@aspenjs/ports/internal";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import { SerialQueue } from "@aspenjs/runtime/internal";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { NodeDiscovery } from "../../foundation/node-discovery.ts";
import { limits } from "../../limits.ts";
import { settled } from "../../tasks/service.ts";
import { isRelayed, type OwnAddresses, type OwnSettings } from "./own-addresses.ts";

/** Makes `formCluster` take the nodes that discovery finds in place of a list of members. */
export interface InstanceSearch {
  /** How many new instances the first start waits for. `undefined` means that this instance only joins a cluster. */
  readonly foundingNodeCount: number | undefined;
}

/** What `NodeBuilder` gives a node as its discovery. */
export interface DiscoveryWithSettings extends NodeDiscovery {
  /**
   * The node's network settings, from which a node that waits for a cluster can say what is wrong with its own
   * addresses.
   */
  readonly ownSettings?: OwnSettings | undefined;
  /** Set if `formCluster` uses discovery in place of a list of members. @internal */
  readonly search?: InstanceSearch | undefined;
  /** How many nodes make a cluster together, if they use `bootstrap` and not `formCluster`. @internal */
  readonly foundingNodeCount?: number | undefined;
}

export interface KnownPeersDeps extends DiscoveryWithSettings {
  readonly nodeId: NodeId;
  readonly transport: Pick<Transport, "addresses" | "localPeerId" | "probe" | "setDesiredPeers">;
  readonly directory: PeerDirectory;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Collects the addresses of peers from discovery, and announces those of this node. Discovery makes members easier to
 * reach; only consensus makes a node a member.
 *
 * Invariants
 * KH1  Members are dialled at the addresses that consensus recorded, and at all others that are known.
 * KH2  Discovery sources get this node's addresses when it starts, and whenever they change.
 * KH3  A discovery source that cannot start is logged, and does not keep the node from starting.
 */
export class KnownPeers {
  readonly #deps: KnownPeersDeps;
  #announcedAddresses = "";
  #members: ReadonlySet<PeerId> = new Set();
  #cancelTimer: CancelTimer = () => {};
  #misleading: readonly string[] = [];
  #isProbing = false;
  readonly #stopping = new AbortController();
  readonly #sourceFailures: string[] = [];
  readonly #addressWriters: (() => Promise<void>)[] = [];
  readonly #addressWrites = new SerialQueue();

  constructor(deps: KnownPeersDeps) {
    this.#deps = deps;
  }

  /** The peers that discovery found last, members or not. */
  get discovered(): readonly PeerAddress[] {
    const { book, transport } = this.#deps;
    const others = book.peers.filter((peerId) => peerId !== transport.localPeerId);
    return others.slice(-limits.peersInSightMax).map((peerId) => ({ peerId, addresses: book.addressesOf(peerId) }));
  }

  /** Describes a cluster that has this node's secret and another id, such as a restored one. */
  get otherCluster(): string | undefined {
    const clusterId = this.#deps.dht?.otherClusterId;
    if (clusterId === undefined) return undefined;
    return (
      `this node has seen the DHT of the cluster ${JSON.stringify(clusterId)}, which has the same secret, and founds no other. ` +
      'If it does not join by itself, start it with a ticket of "aspen cluster ticket --join". A separate cluster needs its own secret'
    );
  }

  /** Why this node must not bootstrap a cluster now, or `undefined` if discovery knows no reason. */
  get bootstrapBlockingReason(): string | undefined {
    const isSearching = this.#deps.dht?.hasTriedEntrances === false;
    return this.otherCluster ?? (isSearching ? "the peers of the DHT have not all been tried yet" : undefined);
  }

  get own(): OwnAddresses | undefined {
    const { ownSettings } = this.#deps;
    const trouble = { misleading: this.#misleading, sourceFailures: this.#sourceFailures };
    return ownSettings && { ...ownSettings, ...trouble, addresses: this.#ownAddresses };
  }

  get foundingNodeCount(): number | undefined {
    return this.#deps.foundingNodeCount;
  }

  get search(): InstanceSearch | undefined {
    return this.#deps.search;
  }

  /**
   * Calls `write` now, and after each change of this node's addresses. Calls never overlap, and end before `stop` does.
   */
  followAddresses(write: () => Promise<void>): Promise<void> {
    this.#addressWriters.push(write);
    return this.#addressWrites.run(write);
  }

  get #ownAddresses(): readonly string[] {
    const { addresses, localPeerId } = this.#deps.transport;
    return selectAddresses(addresses).map((address) => address.replace(`/p2p/${localPeerId}`, ""));
  }

  /** Starts the sources of discovery. Call it once the transport listens. */
  async start(): Promise<void> {
    this.#announceAddresses();
    for (const source of this.#deps.sources) {
      try {
        await source.start((peer) => this.note(peer));
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        this.#deps.logger.log("warn", "a discovery source cannot be used", { reason: error.message });
        this.#sourceFailures.push(error.message);
      }
    }
  }

  /** Stops every source and stores the book, even when one of them fails. @throws the first failure */
  async stop(): Promise<void> {
    this.#cancelTimer();
    this.#stopping.abort();
    const { sources, close } = this.#deps;
    try {
      await settled(sources.map((source) => source.stop()));
    } finally {
      await this.#addressWrites.settled;
      await close();
    }
  }

  /**
   * Sends the addresses of other peers to a peer that has just proved the secret. That includes non-members, because
   * nodes that are bootstrapping a cluster are not members yet.
   */
  greet(peerId: PeerId): void {
    this.#deps.greet(peerId);
  }

  /** Switches discovery to the cluster id that this node has just learned. */
  changeCluster(clusterId: string): void {
    this.#deps.changeCluster?.(clusterId);
  }

  /**
   * Tells the transport which members to stay connected to. Call it when the membership or an address of a member has
   * changed.
   */
  dialMembers(): void {
    const { book, directory, greet, nodeId, transport } = this.#deps;
    const members = directory.addressesOfOthers(nodeId);
    const before = this.#members;
    this.#members = new Set(members.map(({ peerId }) => peerId));
    book.setDesired([...this.#members]);
    transport.setDesiredPeers(members.map((member) => ({ ...member, addresses: this.#addressesOf(member) })));
    // A peer that was connected before it became a member has not been sent any addresses.
    for (const peerId of this.#members) if (!before.has(peerId)) greet(peerId);
  }

  /**
   * Returns all known addresses of a member, which is dialled at each of them (KH1). The recorded ones come first,
   * because they worked when the node joined, and mostly still do.
   */
  #addressesOf({ peerId, addresses }: PeerAddress): readonly string[] {
    return [...new Set([...addresses, ...this.#deps.book.addressesOf(peerId)])];
  }

  /** Stores the addresses of a peer that discovery or the list of members has found, and dials it if it is a member. */
  note(peer: FoundPeer): void {
    this.#deps.book.note(peer);
    if (this.#deps.directory.isMember(peer.peerId)) this.dialMembers();
  }

  /**
   * Gives discovery this node's addresses whenever they change (KH2). It polls, because network interfaces come and go
   * without an event.
   */
  #announceAddresses(): void {
    const { transport, sources, clock } = this.#deps;
    const addresses = selectAddresses(transport.addresses);
    const text = addresses.join("\n");
    if (text !== this.#announcedAddresses) {
      this.#announcedAddresses = text;
      for (const source of sources) source.setOwnAddresses(addresses);
      // An empty list is not written, because a node has no addresses for a moment while they change.
      if (addresses.length > 0) this.#writeAddresses();
    }
    this.#cancelTimer = clock.setTimer(limits.addressPollMs, () => {
      this.#announceAddresses();
      if (this.#isProbing) return;
      this.#isProbing = true;
      void this.#probeAnnounced().finally(() => (this.#isProbing = false));
    });
  }

  #writeAddresses(): void {
    for (const write of this.#addressWriters) {
      this.#addressWrites.run(write).catch((error: unknown) => {
        const message = "the files in the data directory still have the earlier addresses of this node";
        this.#deps.logger.log("warn", message, { reason: String(error) });
      });
    }
  }

  /**
   * Checks whether this node reaches itself at the addresses that it announces. Only a node without a cluster does
   * this; members try each other's addresses instead.
   */
  async #probeAnnounced(): Promise<void> {
    const { ownSettings, transport, directory } = this.#deps;
    const isNeeded = ownSettings !== undefined && ownSettings.announce.length > 0 && directory.members.length === 0;
    const options = { deadlineMs: limits.dialMs, signal: this.#stopping.signal };
    // Only direct addresses that were configured literally are probed, because a URL may lead to any node.
    const direct = isNeeded
      ? this.#ownAddresses.filter((one) => !isRelayed(one) && ownSettings.announce.includes(one))
      : [];
    const probes = direct.map(async (address) => {
      try {
        await transport.probe(address, options);
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        if (error.details["isOwnAddress"] === true) return [];
      }
      return [address];
    });
    this.#misleading = (await Promise.all(probes)).flat();
  }
}
