/**
 * Observes the other members: whether they respond, whether they can reach this node, and how far their wall clocks are
 * from its own; and the free disk space.
 *
 * Invariants
 * KO1  The node never acts on its observations. Operators can ask for them, and clocks that drift are logged.
 * KO2  Each member is contacted once at a time, for a limited time. A member that is not connected is dialled rarely.
 *
 * A node in a simulation has no observer: the observer sends messages of its own.
 */
import { DecodeError } from "@aspenjs/codec";
import type { ClockStanding, NodeObservation, PeerContact, PeerObservation } from "@aspenjs/kv";
import { contactOfFailure, type NodeSummary } from "@aspenjs/kv/internal";
import type { NodeId, NodeRecord, PeerId, Transport } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { decodeClusterMessageAnswer, encodeClusterMessage } from "@aspenjs/protocol/internal";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import { clockStanding, withExchange, type ClockEstimate, type DriftBounds } from "./clock-estimate.ts";
import { ReachabilityChecker } from "./reachability-checker.ts";

/** What a node needs to watch its machine and the clocks of its peers. */
export interface ObservationParts {
  readonly driftBounds: DriftBounds;
  /** Free space for log and state; `undefined` if the system does not report it. */
  readonly diskAvailableBytes: () => Promise<number | undefined>;
  /** Memory that the process uses. Default: unknown. */
  readonly memoryBytes?: () => number | undefined;
}

export interface NodeObserverDeps extends ObservationParts {
  readonly nodeId: NodeId;
  readonly transport: Pick<Transport, "addresses" | "connect" | "connectedPeers" | "linkTo" | "request">;
  readonly members: () => readonly NodeRecord[];
  readonly clock: Clock;
  readonly logger: Logger;
}

interface ObservedPeer {
  readonly nodeId: NodeId;
  readonly peerId: PeerId;
  contact: PeerContact;
  contactSinceMs: number;
  estimate: ClockEstimate | undefined;
  standing: ClockStanding;
  isBeingContacted: boolean;
  /** A member that is not connected is not dialled before this time. */
  dialAgainAtMs: number;
  /** The name that the member gave last. It is kept while the member is down. */
  hostName: string | undefined;
  askHostAgainAtMs: number;
}

const LEVELS = { steady: "info", drifting: "warn", alarming: "error" } as const;

export class NodeObserver {
  readonly #deps: NodeObserverDeps;
  readonly #peers = new Map<NodeId, ObservedPeer>();
  readonly #reachability: ReachabilityChecker;
  #cancelTimer: CancelTimer | undefined;

  constructor(deps: NodeObserverDeps) {
    this.#deps = deps;
    this.#reachability = new ReachabilityChecker(deps);
  }

  start(): void {
    this.#cancelTimer = this.#deps.clock.setTimer(limits.observationPeriodMs, () => {
      this.#contactAll();
      this.start();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  async observe(): Promise<NodeObservation> {
    const { nodeId, diskAvailableBytes } = this.#deps;
    const peers = [...this.#peers.values()].map((peer) => this.#describe(peer));
    return { nodeId, diskAvailableBytes: await diskAvailableBytes(), peers, reach: this.#reachability.describe() };
  }

  /** Members that did not respond to the last check. Their connections may still be open. */
  get silentPeers(): readonly PeerId[] {
    return [...this.#peers.values()].flatMap(({ peerId, contact }) => (contact === "silent" ? peerId : []));
  }

  get peerHosts(): NodeSummary["peerHosts"] {
    return [...this.#peers.values()].flatMap(({ nodeId, hostName }) => (hostName ? { nodeId, hostName } : []));
  }

  #contactAll(): void {
    const { members, nodeId, clock } = this.#deps;
    const others = members().filter((record) => record.nodeId !== nodeId);
    void this.#reachability.check(others);
    const ids = new Set(others.map((record) => record.nodeId));
    for (const known of this.#peers.keys()) if (!ids.has(known)) this.#peers.delete(known);
    for (const record of others) {
      const peer = this.#peers.getOrInsertComputed(record.nodeId, () => newPeer(record, clock.nowMs()));
      if (peer.isBeingContacted) continue;
      peer.isBeingContacted = true;
      void this.#contact(peer, record).finally(() => {
        peer.isBeingContacted = false;
      });
    }
  }

  async #contact(peer: ObservedPeer, record: NodeRecord): Promise<void> {
    const { transport, clock } = this.#deps;
    if (!transport.connectedPeers.includes(record.peerId)) {
      peer.askHostAgainAtMs = 0;
      if (clock.nowMs() < peer.dialAgainAtMs) return;
      peer.dialAgainAtMs = clock.nowMs() + limits.absentPeerPeriodMs;
      const contact = await this.#dial(record);
      if (contact !== "answering") return this.#note(peer, contact);
    }
    peer.dialAgainAtMs = 0;
    this.#note(peer, await this.#compareClocks(peer, record));
    if (peer.contact === "answering" && clock.nowMs() >= peer.askHostAgainAtMs) await this.#askHostName(peer);
  }

  /** Asks again from time to time, because a member may move to another host between two checks. */
  async #askHostName(peer: ObservedPeer): Promise<void> {
    const { transport, clock, logger } = this.#deps;
    peer.askHostAgainAtMs = clock.nowMs() + limits.reachPeriodMs;
    try {
      const body = encodeClusterMessage({ kind: "getHostName" });
      const options = { deadlineMs: limits.observationStepMs };
      const response = await transport.request(peer.peerId, PROTOCOL_IDS.cluster, body, options);
      peer.hostName = decodeClusterMessageAnswer("getHostName", response);
    } catch (error) {
      if (!(error instanceof AspenError || error instanceof DecodeError)) throw error;
      // Operators see the address of the member until it responds.
      logger.log("debug", "a member has not told its host name", { nodeId: peer.nodeId, reason: error.message });
    }
  }

  /**
   * Dials the addresses of a member until one responds. If none does, a refusal is reported in preference to silence.
   */
  async #dial({ addresses }: NodeRecord): Promise<PeerContact> {
    let result: PeerContact = "unknown";
    for (const address of addresses) {
      try {
        await this.#deps.transport.connect(address, { deadlineMs: limits.observationStepMs });
        return "answering";
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        const contact = contactOfFailure(error);
        if (contact === "refused" || result === "unknown") result = contact;
      }
    }
    return result;
  }

  async #compareClocks(peer: ObservedPeer, { peerId }: NodeRecord): Promise<PeerContact> {
    const { transport, clock } = this.#deps;
    const sentAtMs = clock.wallMs();
    const startMs = clock.nowMs();
    try {
      const body = encodeClusterMessage({ kind: "compareClocks" });
      const response = await transport.request(peerId, PROTOCOL_IDS.cluster, body, {
        deadlineMs: limits.observationStepMs,
      });
      // Measured with the monotonic clock, in case this node's wall clock is set during the exchange.
      const returnedAtMs = sentAtMs + (clock.nowMs() - startMs);
      const reading = decodeClusterMessageAnswer("compareClocks", response);
      this.#noteClock(peer, withExchange(peer.estimate, { sentAtMs, returnedAtMs, ...reading }));
      return "answering";
    } catch (error) {
      if (error instanceof DecodeError) return "answering";
      if (!(error instanceof AspenError)) throw error;
      if (error.code === "timeout") return "silent";
      // An error from the peer still shows that it responds, as when it has not admitted this node yet. `unavailable`
      // shows nothing new.
      return error.code === "unavailable" ? peer.contact : "answering";
    }
  }

  #note(peer: ObservedPeer, contact: PeerContact): void {
    if (peer.contact === contact) return;
    peer.contact = contact;
    peer.contactSinceMs = this.#deps.clock.nowMs();
  }

  #describe({ nodeId, peerId, contact, contactSinceMs, estimate, standing }: ObservedPeer): PeerObservation {
    // If the connection has ended since the last check, the peer is reported as `unknown`, and no longer as answering.
    const isGone = contact === "answering" && !this.#deps.transport.connectedPeers.includes(peerId);
    const link = this.#deps.transport.linkTo?.(peerId);
    return {
      nodeId,
      ...(link && { link }),
      contact: isGone ? "unknown" : contact,
      contactAgeMs: this.#deps.clock.nowMs() - contactSinceMs,
      clock: estimate === undefined ? undefined : { ...estimate, standing },
    };
  }

  #noteClock(peer: ObservedPeer, estimate: ClockEstimate): void {
    const standing = clockStanding(estimate, this.#deps.driftBounds);
    peer.estimate = estimate;
    if (standing === peer.standing) return;
    peer.standing = standing;
    const { nodeId } = peer;
    const offsetMs = Math.round(estimate.offsetMs);
    this.#deps.logger.log(LEVELS[standing], `wall clocks: ${standing}`, { nodeId, offsetMs });
  }
}

function newPeer({ nodeId, peerId }: NodeRecord, nowMs: number): ObservedPeer {
  return {
    nodeId,
    peerId,
    contact: "unknown",
    contactSinceMs: nowMs,
    estimate: undefined,
    standing: "steady",
    isBeingContacted: false,
    dialAgainAtMs: 0,
    hostName: undefined,
    askHostAgainAtMs: 0,
  };
}
