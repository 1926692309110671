/**
 * Finds the other instances for an instance that has no list of members, but discovery: multicast DNS, the DHT or DNS
 * records.
 *
 * Discovery gives only hints. They arrive one after the other, outlast their nodes, and may name programs that are not
 * Aspen. So this asks each hinted peer which node it is, and the instances that prove the secret take the place of the
 * list. Unlike a list, they are never known to be complete: instances that start together could bootstrap a cluster
 * with the first few that they find, while the rest bootstrap another one. So an instance waits until the search has
 * settled. By then the connected instances have told each other of all that they know, and they bootstrap a cluster
 * only if each of them has arrived at the same members (MF1).
 *
 * Invariant
 * MF10 An instance without a list bootstraps a cluster, or agrees to one, only after it has found no further instance
 *      for `searchSettleMs`, and each hinted peer has responded or has been silent for `searchTimeoutMs`.
 */
import type { PeerAddress, PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import type { InstanceSearch } from "../peers/known-peers.ts";
import { rootMessageOf, type AddressReport } from "./member-survey.ts";
import { timing } from "./timing.ts";

export interface SearchView extends InstanceSearch {
  /**
   * Whether the search counts as complete: no new instance was found for a while, and each discovered peer has
   * responded or timed out (MF10).
   */
  readonly isSettled: boolean;
  /** The discovered peers that do not count as members, because they cannot be reached or have another secret. */
  readonly uncounted: readonly AddressReport[];
}

export interface MemberSearchDeps extends Needs<"transport" | "directory" | "peers" | "clock"> {
  readonly settings: InstanceSearch;
  readonly hints: () => readonly PeerAddress[];
  /** Whether this instance is not ready yet, so that peers are asked more often. */
  readonly isUrgent: () => boolean;
}

interface Candidate {
  peer: PeerAddress;
  report: AddressReport;
  /** When discovery first reported the peer or a new address of it, or when the peer last responded. */
  heardMs: number;
  /**
   * When the last request to the peer ended. It is infinite while a request is running, so that no second one starts.
   */
  askedMs: number;
}

/**
 * The report for this node itself. With it, the discovered peers look like a list of members that includes this node.
 */
const SELF: AddressReport = { address: "self", kind: "self" };

export class MemberSearch {
  readonly #deps: MemberSearchDeps;
  readonly #candidates = new Map<PeerId, Candidate>();
  readonly #stopping = new AbortController();
  #lastFindMs = Infinity;

  constructor(deps: MemberSearchDeps) {
    this.#deps = deps;
  }

  /** The reports of this node, of the peers that have the secret, and of those that have not had time to respond. */
  get reports(): readonly AddressReport[] {
    return [SELF, ...this.#allReports.filter((report) => !isUncounted(report))];
  }

  get view(): SearchView {
    const { settings, clock } = this.#deps;
    const isAwaited = ({ report: { kind }, heardMs }: Candidate): boolean =>
      kind === "unasked" || (kind === "unreachable" && clock.nowMs() - heardMs < timing.searchTimeoutMs);
    const isQuiet = clock.nowMs() - this.#lastFindMs >= timing.searchSettleMs;
    const isSettled = isQuiet && ![...this.#candidates.values()].some(isAwaited);
    return { ...settings, isSettled, uncounted: this.#allReports.filter(isUncounted) };
  }

  get #allReports(): readonly AddressReport[] {
    return [...this.#candidates.values()].map(({ report }) => report);
  }

  start(): void {
    this.#lastFindMs = this.#deps.clock.nowMs();
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #run(): Promise<void> {
    const { clock, isUrgent } = this.#deps;
    const { signal } = this.#stopping;
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      this.#takeHints();
      for (const candidate of this.#candidates.values()) {
        if (clock.nowMs() - candidate.askedMs >= this.#pauseMsOf(candidate)) void this.#ask(candidate);
      }
      // The first pause is short too, because formation, which sets `isUrgent`, begins just after the start.
      await sleep(clock, isFirst || isUrgent() ? limits.formationPeriodMs : limits.surveyPeriodMs, signal);
    }
  }

  /**
   * Updates the candidates from discovery. An instance that has dialled this one and proved the secret counts even if
   * discovery has missed it, so that both know of each other.
   */
  #takeHints(): void {
    const { hints, transport, directory, clock } = this.#deps;
    const callers = transport.connectedPeers.filter((peerId) => directory.isAdmitted(peerId));
    const all = [...callers.map((peerId) => ({ peerId, addresses: [] })), ...hints()];
    const peers = new Map<PeerId, PeerAddress>(all.map((peer) => [peer.peerId, peer]));
    for (const peerId of this.#candidates.keys()) if (!peers.has(peerId)) this.#candidates.delete(peerId);
    for (const [peerId, peer] of peers) {
      const known = this.#candidates.get(peerId);
      if (known === undefined) {
        const report: AddressReport = { address: nameOf(peer), kind: "unasked" };
        this.#candidates.set(peerId, { peer, report, heardMs: clock.nowMs(), askedMs: -Infinity });
        continue;
      }
      if (peer.addresses.some((address) => !known.peer.addresses.includes(address))) known.heardMs = clock.nowMs();
      known.peer = peer;
    }
  }

  #pauseMsOf({ peer, report, heardMs }: Candidate): number {
    const { directory, clock } = this.#deps;
    if (report.kind === "refusing") return limits.surveyPeriodMs;
    if (directory.isAdmitted(peer.peerId)) return timing.searchPeriodMs;
    // A peer with another secret is not asked again, because both nodes would log each refusal. If it restarts with the
    // right secret, it dials this node by itself.
    if (report.kind === "otherSecret") return Infinity;
    return clock.nowMs() - heardMs < timing.searchTimeoutMs ? timing.searchPeriodMs : timing.searchTimeoutMs;
  }

  async #ask(candidate: Candidate): Promise<void> {
    const { directory, clock, isUrgent } = this.#deps;
    const { peer, report: last } = candidate;
    const wasInstance = last.kind === "node";
    if (wasInstance && directory.isAdmitted(peer.peerId) && !isUrgent()) {
      candidate.heardMs = clock.nowMs();
      return;
    }
    candidate.askedMs = Infinity;
    candidate.report = await this.#reportOf(peer, wasInstance);
    candidate.askedMs = clock.nowMs();
    if (candidate.report.kind !== "node") return;
    candidate.heardMs = clock.nowMs();
    if (!wasInstance) this.#lastFindMs = clock.nowMs();
  }

  async #reportOf(peer: PeerAddress, wasInstance: boolean): Promise<AddressReport> {
    const { transport, directory, peers } = this.#deps;
    const { peerId } = peer;
    const address = nameOf(peer);
    try {
      const addresses = transport.connectedPeers.includes(peerId) ? [] : [await this.#addressOf(peer)];
      const node = await (wasInstance && directory.isAdmitted(peerId)
        ? peers.request(peerId, { kind: "describe" })
        : peers.describe({ peerId, addresses }));
      directory.noteDescribed(node);
      return { address, kind: "node", node };
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (error.code === "unauthorized") return { address, kind: "otherSecret" };
      // A peer that is storing a learned cluster id admits no node yet. Only a new exchange of proofs shows a refusal.
      if (error.code === "forbidden" && wasInstance) return this.#reportOf(peer, false);
      if (error.code === "forbidden") return { address, kind: "refusing", reason: error.message };
      return { address, kind: "unreachable", reason: rootMessageOf(error) };
    }
  }

  /**
   * Finds the address at which this peer really responds, by probes, which open no session. Another member may have
   * taken over an old address.
   * @throws AspenError
   */
  async #addressOf({ peerId, addresses }: PeerAddress): Promise<string> {
    const { transport, directory } = this.#deps;
    if (directory.isMember(peerId)) throw new AspenError("unavailable", "the transport dials members by itself");
    const options = { deadlineMs: limits.dialMs, signal: this.#stopping.signal };
    const probes = addresses.map(async (address) => {
      const complete = address.endsWith("/p2p-circuit") ? `${address}/p2p/${peerId}` : address;
      if ((await transport.probe(complete, options)) === peerId) return complete;
      throw new AspenError("not_found", "another node answers there");
    });
    return Promise.any(probes).catch((cause: unknown) => {
      throw new AspenError("unavailable", "the peer answers at none of its addresses", { cause });
    });
  }
}

function isUncounted({ kind }: AddressReport): boolean {
  return kind === "unreachable" || kind === "otherSecret";
}

/** Names a peer for messages. It avoids loopback addresses, which would not tell which machine is meant. */
function nameOf({ peerId, addresses }: PeerAddress): string {
  return addresses.find((address) => !address.startsWith("/ip4/127.")) ?? addresses[0] ?? `peer ${peerId}`;
}
