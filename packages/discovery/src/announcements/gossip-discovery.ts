/**
 * Connected peers send each other their signed announcements. Every node forwards those that are new to it, and sends
 * all valid ones to a peer that has just connected. One reachable peer is therefore enough to find the others, even
 * after they have moved.
 */
import type { FoundPeer, PeerDiscovery, PeerId, Transport } from "@aspenjs/ports";
import type { CancelTimer, Clock, LogFields, Logger, Random } from "@aspenjs/runtime";
import type { SigningKey } from "@aspenjs/protocol";
import {
  A_CLOCK,
  A_FUNCTION,
  A_LOGGER,
  A_RANDOM,
  anExactObject,
  limitedLogger,
  withMethods,
} from "@aspenjs/runtime/internal";
import { checkBook, checkKey, checkText, COMMON_NAMES } from "../arguments.ts";
import { limits } from "../limits.ts";
import { ownAddresses } from "../peer-address.ts";
import type { AnnouncementBook, RefusalReason } from "./announcement-book.ts";
import type { Announcement } from "./announcement.ts";
import { announceSelf } from "./own-announcement.ts";

/** The protocol of `GossipDiscovery`. The gate of its transport must let peers use it. */
export const ANNOUNCEMENT_PROTOCOL = "/aspen/announcement/1";

const REFUSAL_LINES_PER_SECOND_MAX = 10;
const JITTER = 0.2;
const RANDOM_BOUND = 2 ** 16;

/** The transport that carries announcements, the book that keeps them, and the key that signs them. */
export interface GossipDiscoveryOptions {
  /** The transport, which must not be started yet. Its gate decides which peers may send announcements. */
  readonly transport: Pick<Transport, "connectedPeers" | "handle" | "onPeerEvent" | "send">;
  readonly book: AnnouncementBook;
  readonly key: SigningKey;
  readonly clusterId: string;
  /** Whether a peer may receive announcements. Usually only members may. */
  readonly mayHear: (peerId: PeerId) => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * The refusals that are logged as warnings, because an honest peer does not cause them. The other reasons occur when
 * clocks differ or peers were disconnected.
 */
const SUSPICIOUS: ReadonlySet<RefusalReason> = new Set(["oversized", "malformed", "forged", "flooded"]);

type State =
  | { readonly kind: "idle" }
  | {
      readonly kind: "running";
      readonly onFound: (peer: FoundPeer) => void;
      readonly stopListening: () => void;
      cancelTimer: CancelTimer;
    };

const checkOptions = anExactObject(
  {
    transport: withMethods("a Transport", "handle", "onPeerEvent", "send"),
    book: checkBook,
    key: checkKey,
    clusterId: checkText,
    mayHear: A_FUNCTION,
    clock: A_CLOCK,
    random: A_RANDOM,
    logger: A_LOGGER,
  },
  COMMON_NAMES,
);

/** Finds peers through those that are connected already, which forward each other's signed announcements. */
export class GossipDiscovery implements PeerDiscovery {
  readonly #options: GossipDiscoveryOptions;
  readonly #refusals: Logger;
  #addresses: readonly string[] = [];
  #state: State = { kind: "idle" };

  constructor(options: GossipDiscoveryOptions) {
    checkOptions(options, "options");
    const { clock, logger, transport } = options;
    this.#options = options;
    const kindOf = (_message: string, { reason }: LogFields): string => String(reason);
    this.#refusals = limitedLogger({ logger, clock, linesPerSecondMax: REFUSAL_LINES_PER_SECOND_MAX, kindOf });
    transport.handle(ANNOUNCEMENT_PROTOCOL, { onMessage: (from, body) => this.#receive(from, body) });
  }

  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    A_FUNCTION(onFound, "onFound");
    const { book, key, transport } = this.#options;
    // The book may already have announcements, from its file or received since the transport has started.
    for (const { announcement } of book.current()) {
      if (announcement.peerId !== key.peerId) onFound(this.#found(announcement));
    }
    const stopListening = transport.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") this.greet(peerId);
    });
    this.#state = { kind: "running", onFound, stopListening, cancelTimer: () => {} };
    for (const peerId of transport.connectedPeers) this.greet(peerId);
    this.#announce();
  }

  setOwnAddresses(addresses: readonly string[]): void {
    const next = ownAddresses(addresses);
    if (next.join("\n") === this.#addresses.join("\n")) return;
    this.#addresses = next;
    this.#announce();
  }

  /**
   * Sends a peer all valid announcements. Call it for a connected peer that may receive them from now on, such as a new
   * member.
   */
  greet(peerId: PeerId): void {
    checkText(peerId, "peerId");
    for (const { bytes } of this.#options.book.current()) this.#send(peerId, bytes);
  }

  stop(): Promise<void> {
    if (this.#state.kind === "running") {
      this.#state.stopListening();
      this.#state.cancelTimer();
    }
    this.#state = { kind: "idle" };
    return Promise.resolve();
  }

  /** Sends the addresses of this node, now and again before they expire. */
  #announce(): void {
    const state = this.#state;
    if (state.kind === "idle") return;
    state.cancelTimer();
    const { random, clock } = this.#options;
    const delayMs = limits.announcementPeriodMs * (1 - (JITTER * random.below(RANDOM_BOUND)) / RANDOM_BOUND);
    state.cancelTimer = clock.setTimer(delayMs, () => this.#announce());
    // Without addresses there is no announcement, because an empty one would replace the last addresses of this node.
    if (this.#addresses.length > 0) this.#broadcast(announceSelf(this.#addresses, this.#options));
  }

  #receive(from: PeerId, body: Uint8Array): void {
    const { book, key } = this.#options;
    const reception = book.receive(body);
    if (reception.kind === "refused") {
      const { reason } = reception;
      const level = SUSPICIOUS.has(reason) ? "warn" : "debug";
      this.#refusals.log(level, "an announcement was refused", { peerId: from, reason });
    }
    if (reception.kind !== "news" || this.#state.kind === "idle") return;
    const { announcement } = reception;
    // This node signed that announcement before its last start, and has lost it since. It announces itself again with a
    // higher sequence number, so that peers accept its current addresses (DF5).
    if (announcement.peerId === key.peerId) return this.#announce();
    this.#state.onFound(this.#found(announcement));
    this.#broadcast(body, from);
  }

  #found({ peerId, addresses, expiresAtWallMs }: Announcement): FoundPeer {
    const { clock } = this.#options;
    const validMs = Math.max(0, expiresAtWallMs - clock.wallMs());
    return { peerId, addresses, source: "gossip", expiresAtMs: clock.nowMs() + validMs };
  }

  #broadcast(announcement: Uint8Array, except?: PeerId): void {
    for (const peerId of this.#options.transport.connectedPeers) {
      if (peerId !== except) this.#send(peerId, announcement);
    }
  }

  /**
   * Sends an announcement if the peer may have it. One that cannot be queued is dropped, because announcements are
   * repeated and other peers forward them too.
   */
  #send(peerId: PeerId, announcement: Uint8Array): void {
    const { mayHear, transport } = this.#options;
    if (mayHear(peerId)) transport.send(peerId, ANNOUNCEMENT_PROTOCOL, announcement);
  }
}
