import { contactOfFailure } from "@aspenjs/kv/internal";
import { isMember, isVoter, type NodeId, type NodeRecord, type PeerEvent, type PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { waitAtMost } from "@aspenjs/runtime/internal";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { withoutPeerId } from "../formation/address-reports.ts";
import type { PeerRecords } from "../peers/peer-records.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import type { Standing } from "./departure-plan.ts";

interface Deps extends Needs<"nodeId" | "transport" | "directory" | "peers" | "clock">, Pick<PeerRecords, "roster"> {
  readonly registry: Pick<RegistryKeeper, "list">;
}

/** What has happened to a member since it last connected. */
interface Contact {
  hasSaidClosing: boolean;
  lostAtMs: number | undefined;
  /** Whether the last attempt to dial the member showed that its process runs at none of its addresses. */
  isPortClosed: boolean;
}

/**
 * Finds out which members keep running while this node closes. It asks them directly and needs no leader, because the
 * cluster loses its leader while all instances stop.
 *
 * An instance that the cluster has forgotten counts like a member if it shows a sign of life, because it joins again by
 * itself, and its application relies on the cluster meanwhile.
 */
export class MemberStandings {
  readonly #deps: Deps;
  readonly #contacts = new Map<PeerId, Contact>();
  readonly #questions = new Map<PeerId, Promise<void>>();
  /** The nodes that were members, or were found running, since this node began to close. */
  readonly #met = new Map<PeerId, NodeRecord>();
  #unsubscribe = (): void => {};

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  start(): void {
    this.#unsubscribe = this.#deps.transport.onPeerEvent((event) => this.#note(event));
  }

  stop(): void {
    this.#unsubscribe();
  }

  noteClosing(peerId: PeerId): void {
    if (this.#isTracked(peerId)) this.#contactOf(peerId).hasSaidClosing = true;
  }

  /** Whether the connection to a member has ended so recently that a new connection or a restart may follow. */
  get hasJustLostMember(): boolean {
    const nowMs = this.#deps.clock.nowMs();
    return [...this.#contacts.values()].some(({ lostAtMs = -Infinity }) => nowMs - lostAtMs < limits.voterAwayMs);
  }

  /**
   * Returns for each other member whether it stays, closes or is gone. Permanent learners are left out, because they
   * can take over neither a vote nor the duty to keep content.
   * @param closingSinceMs when this node began to close
   */
  current(closingSinceMs: number): ReadonlyMap<NodeId, Standing> {
    const counted = this.#others.filter((member) => this.#mayVote(member));
    return new Map(counted.map(({ nodeId, peerId }) => [nodeId, this.#standingOf(peerId, closingSinceMs)]));
  }

  /**
   * Tells the connected members that this node closes, asks whether they do, and dials those that have vanished.
   * Resolves when the connected ones have responded, or after `farewellMs`.
   */
  async exchange(): Promise<void> {
    const { connectedPeers } = this.#deps.transport;
    this.#noteMet();
    const responses = this.#others.flatMap((member) => {
      const { peerId } = member;
      const isConnected = connectedPeers.includes(peerId);
      const ask = () => (isConnected ? this.#ask(peerId) : this.#dial(member));
      const question = this.#questions.getOrInsertComputed(peerId, () =>
        ask().finally(() => this.#questions.delete(peerId)),
      );
      return isConnected ? question : [];
    });
    await waitAtMost(this.#deps.clock, limits.farewellMs, Promise.all(responses));
  }

  /**
   * Dials the forgotten instances if no member stays, because one whose outage has just ended may not have connected
   * yet.
   * @param timeoutMs how long to wait for one that has vanished without notice. The others have most likely ended, and
   * get `farewellMs`, because the address of a deleted machine stays silent.
   */
  async findForgotten(timeoutMs: number): Promise<void> {
    const { registry, transport, clock } = this.#deps;
    if ([...this.current(clock.nowMs()).values()].includes("staying")) return;
    const found = Promise.withResolvers<void>();
    const probe = async (node: NodeRecord, address: string): Promise<void> => {
      const hasVanished = this.#contacts.get(node.peerId)?.hasSaidClosing === false;
      const options = { deadlineMs: hasVanished ? timeoutMs : limits.farewellMs };
      if ((await transport.probe(withoutPeerId(address), options)) !== node.peerId) return;
      // What this peer reported before this node began to close is dropped, because an earlier process of that peer
      // sent it.
      if (!this.#met.has(node.peerId)) this.#contacts.delete(node.peerId);
      this.#contactOf(node.peerId).lostAtMs = clock.nowMs();
      this.#met.set(node.peerId, node);
      found.resolve();
    };
    const forgotten = registry.list().filter((node) => this.#isForgotten(node) && this.#mayVote(node));
    // A probe that fails is the usual response, because most forgotten instances have ended.
    const probes = Promise.allSettled(
      forgotten.flatMap((node) => node.addresses.map((address) => probe(node, address))),
    );
    await Promise.race([probes, found.promise]);
    // An instance may have connected by itself meanwhile.
    this.#noteMet();
  }

  #noteMet(): void {
    const { directory, transport } = this.#deps;
    for (const member of directory.members) this.#met.set(member.peerId, member);
    for (const peerId of transport.connectedPeers) {
      const nodeId = this.#met.has(peerId) ? undefined : directory.nodeIdOf(peerId);
      if (nodeId !== undefined) this.#met.set(peerId, { nodeId, peerId, addresses: [] });
    }
  }

  #isForgotten({ nodeId }: NodeRecord): boolean {
    const { directory, roster } = this.#deps;
    return !isMember(directory.membership, nodeId) && roster.isInvited(nodeId);
  }

  #mayVote({ nodeId }: NodeRecord): boolean {
    const { directory, roster } = this.#deps;
    return !roster.isPermanentLearner(nodeId) || isVoter(directory.membership, nodeId);
  }

  #isTracked(peerId: PeerId): boolean {
    return this.#deps.directory.isMember(peerId) || this.#met.has(peerId);
  }

  get #others(): readonly NodeRecord[] {
    const forgotten = [...this.#met.values()].filter((node) => this.#isForgotten(node));
    return [...this.#deps.directory.members, ...forgotten].filter(({ nodeId }) => nodeId !== this.#deps.nodeId);
  }

  #standingOf(peerId: PeerId, closingSinceMs: number): Standing {
    const { transport, clock } = this.#deps;
    const { hasSaidClosing = false, lostAtMs = -Infinity, isPortClosed = false } = this.#contacts.get(peerId) ?? {};
    if (transport.connectedPeers.includes(peerId)) return hasSaidClosing ? "closing" : "staying";
    if (hasSaidClosing) return "left";
    // A closed port shows that the process has ended, so this node waits only as long as a restart takes. Mere silence
    // may be a network outage, so it is given longer.
    const isRecent = isPortClosed
      ? clock.nowMs() - lostAtMs < limits.voterAwayMs
      : closingSinceMs - lostAtMs < limits.copyGoneMs;
    return isRecent ? "unheard" : "gone";
  }

  async #ask(peerId: PeerId): Promise<void> {
    try {
      if (await this.#deps.peers.request(peerId, { kind: "announceClosing" })) this.noteClosing(peerId);
    } catch (error) {
      // A member that does not know the request, or does not respond, counts as staying while it is connected.
      if (!(error instanceof AspenError)) throw error;
    }
  }

  async #dial({ peerId, addresses }: NodeRecord): Promise<void> {
    const contact = this.#contacts.get(peerId);
    if (contact === undefined || contact.hasSaidClosing) return;
    const isClosed = (address: string): Promise<boolean> =>
      this.#deps.transport.probe(withoutPeerId(address), { deadlineMs: limits.observationStepMs }).then(
        (responding) => responding !== peerId,
        (error: unknown) => contactOfFailure(error) === "refused",
      );
    contact.isPortClosed = (await Promise.all(addresses.map(isClosed))).every(Boolean);
  }

  #note({ kind, peerId }: PeerEvent): void {
    // Forget what is known about a peer that connects, because it may be a new process. A member that is still closing
    // says so again.
    if (kind === "connected") return void this.#contacts.delete(peerId);
    if (!this.#isTracked(peerId)) return;
    for (const [known, { hasSaidClosing }] of this.#contacts) {
      if (this.#isTracked(known)) continue;
      const mayReturn = !hasSaidClosing && this.#deps.registry.list().some((node) => node.peerId === known);
      if (!mayReturn) this.#contacts.delete(known);
    }
    this.#contactOf(peerId).lostAtMs = this.#deps.clock.nowMs();
  }

  #contactOf(peerId: PeerId): Contact {
    return this.#contacts.getOrInsert(peerId, { hasSaidClosing: false, lostAtMs: undefined, isPortClosed: false });
  }
}
