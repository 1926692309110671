/**
 * Finds peers in a distributed hash table (Kademlia DHT). Every node stores its signed announcement there and searches
 * for those of others, so one bootstrap address is enough to find all nodes. It is for clusters whose nodes do not know
 * each other yet, or are not all connected to each other.
 *
 * Only nodes with the cluster's network key can join (DT1 of SPEC.md), a record must be signed by the peer that it is
 * about (DT2), and each node stores a bounded number of records (DT3).
 */
import type { FoundPeer, PeerAddress, PeerDiscovery, PeerId } from "@aspenjs/ports";
import { SigningKey } from "@aspenjs/protocol";
import { AspenError, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { multiaddr } from "@multiformats/multiaddr";
import {
  A_BOOLEAN,
  A_CLOCK,
  A_FUNCTION,
  A_LOGGER,
  A_RANDOM,
  anExactObject,
  anObject,
  optional,
  someBytes,
} from "@aspenjs/runtime/internal";
import { checkBook, checkBytes, checkText, checkTexts, COMMON_NAMES } from "../arguments.ts";
import type { AnnouncementBook, Reception } from "../announcements/announcement-book.ts";
import type { Announcement } from "../announcements/announcement.ts";
import { ownAnnouncement } from "../announcements/own-announcement.ts";
import type { ContentProviders } from "../content-providers.ts";
import { limits } from "../limits.ts";
import { ownAddresses } from "../peer-address.ts";
import { DhtNode, type DhtNodeOptions } from "./dht-node.ts";
import { readOtherDht } from "./other-dht.ts";
import { contentKeyOf } from "./workarounds/content-key.ts";

/** How a node joins the cluster's DHT, and where it starts looking. */
export interface DhtDiscoveryOptions extends Omit<DhtNodeOptions, "onGossip"> {
  /**
   * Bootstrap addresses: where other nodes listen for the DHT, with or without a peer id. One that answers is
   * enough.
   */
  readonly entrances: readonly string[];
  /**
   * Sends new addresses to all nodes at once, by gossipsub, instead of waiting until they search the DHT. Nodes that do
   * not use it find them as before.
   */
  readonly isGossipUsed?: boolean;
  /** While it returns `true`, peers that have the network key and another cluster id are reported too (DT6). */
  readonly isWithoutCluster?: () => boolean;
  /** The book that validates the announcements. Other discovery sources may use the same book. */
  readonly book: AnnouncementBook;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface Running {
  readonly kind: "running";
  readonly node: DhtNode;
  readonly onFound: (peer: FoundPeer) => void;
  readonly stopping: AbortController;
  /** Whether another node of the DHT has stored an announcement of this node. */
  isAnnounced: boolean;
  cancelTimer: CancelTimer;
}

const TARGET_BYTES = 32;
const checkOptions = anExactObject(
  {
    privateKey: checkBytes,
    clusterId: checkText,
    networkKey: someBytes({ byteLength: 32 }),
    listen: checkTexts,
    entrances: checkTexts,
    services: optional(anObject()),
    isGossipUsed: optional(A_BOOLEAN),
    isWithoutCluster: optional(A_FUNCTION),
    book: checkBook,
    clock: A_CLOCK,
    random: A_RANDOM,
    logger: A_LOGGER,
  },
  COMMON_NAMES,
);

/** Finds peers in a Kademlia DHT that only the cluster's nodes join. One bootstrap address is enough. */
export class DhtDiscovery implements PeerDiscovery, ContentProviders {
  readonly #options: DhtDiscoveryOptions;
  readonly #key: SigningKey;
  #addresses: readonly string[] = [];
  #hasTriedEntrances = false;
  #state: Running | { readonly kind: "idle" | "stopped" } = { kind: "idle" };

  /** @throws AspenError `invalid_request`, naming a malformed address; `corrupt` for the private key */
  constructor(options: DhtDiscoveryOptions) {
    checkOptions(options, "options");
    for (const address of [...options.listen, ...options.entrances]) assertAddress(address);
    this.#options = {
      ...options,
      privateKey: new Uint8Array(options.privateKey),
      networkKey: new Uint8Array(options.networkKey),
      listen: [...options.listen],
      entrances: [...options.entrances],
    };
    this.#key = SigningKey.fromIdentity(options.privateKey);
  }

  /** Addresses of this node that others can use as bootstrap addresses. Known after `start`. */
  get entrances(): readonly string[] {
    return this.#state.kind === "running" ? this.#state.node.addresses : [];
  }

  /** Whether each bootstrap address was dialled once, or the DHT has failed to start. */
  get hasTriedEntrances(): boolean {
    return this.#hasTriedEntrances;
  }

  /** The cluster id of a peer that has the network key, and serves another DHT. */
  get otherClusterId(): string | undefined {
    return this.#state.kind === "running" ? this.#state.node.otherPeers[0]?.clusterId : undefined;
  }

  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    A_FUNCTION(onFound, "onFound");
    const onGossip = (announcement: Uint8Array): Reception => this.#receive(announcement, onFound);
    const options = { ...this.#options, ...(this.#options.isGossipUsed === true ? { onGossip } : {}) };
    const node = await startNode(options).catch((error: unknown) => {
      this.#hasTriedEntrances = true;
      throw error;
    });
    if (this.#state.kind === "stopped") return node.stop();
    const running: Running = {
      kind: "running",
      node,
      onFound,
      stopping: new AbortController(),
      isAnnounced: false,
      cancelTimer: () => {},
    };
    this.#state = running;
    void this.#round(running, limits.dhtPeriodMsMin);
  }

  setOwnAddresses(addresses: readonly string[]): void {
    const next = ownAddresses(addresses);
    if (next.join("\n") === this.#addresses.join("\n")) return;
    this.#addresses = next;
    if (this.#state.kind === "running") void this.#publish(this.#state);
  }

  async stop(): Promise<void> {
    const state = this.#state;
    this.#state = { kind: "stopped" };
    if (state.kind !== "running") return;
    state.cancelTimer();
    state.stopping.abort(new AspenError("shutting_down", "shutting down"));
    await state.node.stop();
  }

  async provide(cid: string): Promise<boolean> {
    checkCid(cid);
    const state = this.#state;
    if (state.kind !== "running") return false;
    // Until this node's addresses are published, others could find it as a provider but not connect to it.
    if (this.#addresses.length > 0 && !state.isAnnounced) return false;
    return (await this.#attempt(state, "provide", (signal) => state.node.provide(cid, signal))) === true;
  }

  async withdraw(cid: string): Promise<void> {
    checkCid(cid);
    const state = this.#state;
    if (state.kind === "running") await this.#attempt(state, "withdraw", (signal) => state.node.withdraw(cid, signal));
  }

  async *findProviders(cid: string): AsyncGenerator<PeerAddress, undefined> {
    checkCid(cid);
    const state = this.#state;
    if (state.kind !== "running") return;
    const seen = new Set([this.#key.peerId]);
    await this.#attempt(state, "find providers", async (signal) => {
      for await (const peerId of state.node.providersOf(cid, signal)) {
        seen.add(peerId);
        if (seen.size > limits.contentProvidersMax) break;
      }
    });
    for (const peerId of seen) {
      if (peerId === this.#key.peerId) continue;
      if (!this.#hasAnnouncement(peerId)) await this.#read(state, peerId);
      yield { peerId, addresses: this.#options.book.get(peerId)?.addresses ?? [] };
    }
  }

  /**
   * Runs one round: connects, publishes this node's announcement, and reads those of others. Many nodes start at the
   * same time, so while rounds find new announcements, the next follows quickly and reads only those of peers without a
   * valid one.
   */
  async #round(running: Running, pauseMs: number): Promise<void> {
    const { entrances, random } = this.#options;
    for (const address of entrances) {
      await this.#attempt(running, "connect", (signal) => running.node.connect(address, signal));
    }
    this.#hasTriedEntrances = true;
    // A node that has lost its book reads its own last announcement first, and then publishes a higher sequence (DF5).
    await this.#read(running, this.#key.peerId);
    await this.#publish(running);
    // Each round searches near a random key. In a small network, any such search finds all nodes.
    const target = random.bytes(TARGET_BYTES);
    const near = await this.#attempt(running, "search", (signal) => running.node.peersNear(target, signal));
    const isQuickRound = pauseMs === limits.dhtPeriodMsMin;
    const others = (near ?? []).filter((peerId) => peerId !== this.#key.peerId);
    let isNews = false;
    for (const peerId of others) {
      if (isQuickRound && this.#hasAnnouncement(peerId)) continue;
      if (await this.#read(running, peerId)) isNews = true;
    }
    await this.#readOtherDhts(running);
    if (this.#state !== running) return;
    const pauseMsMax = others.length === 0 ? limits.dhtLonelyPeriodMs : limits.dhtPeriodMs;
    const nextPauseMs = isNews ? limits.dhtPeriodMsMin : Math.min(2 * pauseMs, pauseMsMax);
    running.cancelTimer = this.#options.clock.setTimer(pauseMs, () => void this.#round(running, nextPauseMs));
  }

  async #readOtherDhts(running: Running): Promise<void> {
    for (const peer of running.node.otherPeers) {
      if (this.#options.isWithoutCluster?.() !== true) return;
      const read = await this.#attempt(running, "read another DHT", (signal) =>
        readOtherDht(peer, this.#options, signal),
      );
      if (read !== undefined && this.#state === running) running.onFound(this.#found(read));
    }
  }

  #hasAnnouncement(peerId: PeerId): boolean {
    const { book } = this.#options;
    const announcement = book.get(peerId);
    return announcement !== undefined && book.isCurrent(announcement);
  }

  /**
   * Publishes this node's announcement. It does nothing without addresses, because an empty announcement would replace
   * the last known ones.
   */
  async #publish(running: Running): Promise<void> {
    if (this.#addresses.length === 0) return;
    const announcement = ownAnnouncement(this.#addresses, { ...this.#options, key: this.#key });
    await this.#attempt(running, "gossip", () => running.node.gossip(announcement));
    const isStored = await this.#attempt(running, "publish", (signal) =>
      running.node.publish(this.#key.peerId, announcement, signal),
    );
    running.isAnnounced ||= isStored === true;
  }

  #receive(bytes: Uint8Array, onFound: (peer: FoundPeer) => void): Reception {
    const reception = this.#options.book.receive(bytes);
    const isOther = reception.kind === "news" && reception.announcement.peerId !== this.#key.peerId;
    if (isOther && this.#state.kind !== "stopped") onFound(this.#found(reception.announcement));
    return reception;
  }

  #found({ peerId, addresses, expiresAtWallMs }: Announcement): FoundPeer {
    const { clock } = this.#options;
    const validMs = Math.max(0, expiresAtWallMs - clock.wallMs());
    return { peerId, addresses, source: "dht", expiresAtMs: clock.nowMs() + validMs };
  }

  /**
   * Reads the announcement of a peer and reports the newest one in the book, which another source may have received.
   * @returns whether the announcement was new
   */
  async #read(running: Running, peerId: PeerId): Promise<boolean> {
    const { book } = this.#options;
    const bytes = await this.#attempt(running, "read", (signal) => running.node.announcementOf(peerId, signal));
    if (bytes === undefined || this.#state !== running) return false;
    const isNews = book.receive(bytes).kind === "news";
    const announcement = book.get(peerId);
    if (announcement === undefined || !book.isCurrent(announcement) || peerId === this.#key.peerId) return isNews;
    running.onFound(this.#found(announcement));
    return isNews;
  }

  /**
   * Runs one DHT operation with a timeout, and returns `undefined` if it fails. Failures are common because peers come
   * and go, so they are logged only at debug level.
   */
  async #attempt<Result>(
    { stopping }: Running,
    what: string,
    step: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result | undefined> {
    if (stopping.signal.aborted) return undefined;
    try {
      return await step(AbortSignal.any([stopping.signal, AbortSignal.timeout(limits.dhtLookupMs)]));
    } catch (error) {
      this.#options.logger.log("debug", "a step in the DHT failed", { step: what, error });
      return undefined;
    }
  }
}

async function startNode(options: DhtNodeOptions): Promise<DhtNode> {
  try {
    return await DhtNode.start(options);
  } catch (cause) {
    const advice = "the port must be free, and the address one of this machine";
    throw new AspenError("unavailable", `the DHT cannot listen on ${options.listen.join(", ")}: ${advice}`, { cause });
  }
}

function assertAddress(address: string): void {
  try {
    multiaddr(address);
  } catch (cause) {
    throw new AspenError("invalid_request", `"${address}" is not a multiaddr for the DHT`, { cause });
  }
}

function checkCid(cid: string): void {
  checkText(cid, "cid");
  try {
    contentKeyOf(cid);
  } catch (cause) {
    throw new AspenError("invalid_request", "cid must be a content identifier, such as bafkr…", { cause });
  }
}
