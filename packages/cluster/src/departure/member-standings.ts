import { AspenError, type NodeId, type NodeRecord, type PeerEvent, type PeerId } from "@aspenjs/api";
import { contactOfFailure } from "@aspenjs/api/internal";
import { waitAtMost } from "@aspenjs/runtime/internal";
import { withoutPeerId } from "../formation/formation-plan.ts";
import { limits } from "../limits.ts";
import type { Needs } from "../node/feature.ts";
import type { Standing } from "./departure-plan.ts";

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
 */
export class MemberStandings {
  readonly #deps: Needs<"nodeId" | "transport" | "directory" | "peers" | "clock">;
  readonly #contacts = new Map<PeerId, Contact>();
  readonly #questions = new Map<PeerId, Promise<void>>();
  #unsubscribe = (): void => {};

  constructor(deps: Needs<"nodeId" | "transport" | "directory" | "peers" | "clock">) {
    this.#deps = deps;
  }

  start(): void {
    this.#unsubscribe = this.#deps.transport.onPeerEvent((event) => this.#note(event));
  }

  stop(): void {
    this.#unsubscribe();
  }

  noteClosing(peerId: PeerId): void {
    if (this.#deps.directory.isMember(peerId)) this.#contactOf(peerId).hasSaidClosing = true;
  }

  /** Whether the connection to a member has ended so recently that a new connection or a restart may follow. */
  get hasJustLostMember(): boolean {
    const nowMs = this.#deps.clock.nowMs();
    return [...this.#contacts.values()].some(({ lostAtMs = -Infinity }) => nowMs - lostAtMs < limits.voterAwayMs);
  }

  /**
   * Returns for each other member whether it stays, closes or is gone.
   * @param closingSinceMs when this node began to close
   */
  current(closingSinceMs: number): ReadonlyMap<NodeId, Standing> {
    return new Map(this.#others.map(({ nodeId, peerId }) => [nodeId, this.#standingOf(peerId, closingSinceMs)]));
  }

  /**
   * Tells the connected members that this node closes, asks whether they do, and dials those that have vanished.
   * Resolves when the connected ones have answered, or after `farewellMs`.
   */
  async exchange(): Promise<void> {
    const { connectedPeers } = this.#deps.transport;
    const answers = this.#others.flatMap((member) => {
      const { peerId } = member;
      const isConnected = connectedPeers.includes(peerId);
      const ask = () => (isConnected ? this.#ask(peerId) : this.#dial(member));
      const question = this.#questions.get(peerId) ?? ask().finally(() => this.#questions.delete(peerId));
      this.#questions.set(peerId, question);
      return isConnected ? question : [];
    });
    await waitAtMost(this.#deps.clock, limits.farewellMs, Promise.all(answers));
  }

  get #others(): readonly NodeRecord[] {
    return this.#deps.directory.members.filter(({ nodeId }) => nodeId !== this.#deps.nodeId);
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
      // A member that has an earlier release, or does not answer, counts as staying for as long as it is connected.
      if (!(error instanceof AspenError)) throw error;
    }
  }

  async #dial({ peerId, addresses }: NodeRecord): Promise<void> {
    const contact = this.#contacts.get(peerId);
    if (contact === undefined || contact.hasSaidClosing) return;
    const isClosed = (address: string): Promise<boolean> =>
      this.#deps.transport.probe(withoutPeerId(address), { deadlineMs: limits.observationStepMs }).then(
        (answering) => answering !== peerId,
        (error: unknown) => contactOfFailure(error) === "refused",
      );
    contact.isPortClosed = (await Promise.all(addresses.map(isClosed))).every(Boolean);
  }

  #note({ kind, peerId }: PeerEvent): void {
    const { directory, clock } = this.#deps;
    // Forget what is known about a peer that connects, because it may be a new process. A member that is still closing
    // says so again.
    if (kind === "connected") return void this.#contacts.delete(peerId);
    if (!directory.isMember(peerId)) return;
    for (const known of this.#contacts.keys()) if (!directory.isMember(known)) this.#contacts.delete(known);
    this.#contactOf(peerId).lostAtMs = clock.nowMs();
  }

  #contactOf(peerId: PeerId): Contact {
    const contact = this.#contacts.get(peerId) ?? { hasSaidClosing: false, lostAtMs: undefined, isPortClosed: false };
    this.#contacts.set(peerId, contact);
    return contact;
  }
}
