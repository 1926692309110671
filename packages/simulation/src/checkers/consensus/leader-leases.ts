import type { NodeId, NodeRole, Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { Message } from "@aspenjs/raft";
import type { RecordedCall } from "../../observation/client-events.ts";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";

type Round = Extract<Message, { readonly kind: "appendRequest" | "heartbeatRequest" }>;
type Promised = Extract<Message, { readonly kind: "appendResponse" | "heartbeatResponse" }>;

interface Leadership {
  readonly term: Term;
  readonly sinceUs: number;
}

export interface LeaderLeasesOptions {
  /**
   * How much faster a voter's clock may run, in parts per million. Its promise not to vote may end that much earlier.
   */
  readonly driftPpmMax: number;
  readonly nowUs: () => number;
}

const MILLION = 1_000_000;

/**
 * Checks leader leases. A voter that has promised a leader not to vote or campaign for some time keeps that promise,
 * also after a restart. A leader answers no read that began after the election of a later leader.
 */
export class LeaderLeases implements ClusterObserver {
  readonly name = "leader-leases";
  readonly #options: LeaderLeasesOptions;
  /** For each leader, the time at which it first sent a message of each heartbeat round in its latest term. */
  readonly #rounds = new Map<NodeId, { readonly term: Term; readonly sentUs: Map<number, number> }>();
  readonly #promisedUntilUs = new Map<NodeId, number>();
  /** Candidates, as "node term", to which a leader handed over. Voters may elect them despite a promise not to vote. */
  readonly #successors = new Set<string>();
  readonly #elections: Leadership[] = [];
  /** Nodes that consider themselves leaders. */
  readonly #leading = new Map<NodeId, Leadership>();

  constructor(options: LeaderLeasesOptions) {
    this.#options = options;
  }

  onStarted(nodeId: NodeId): void {
    this.#leading.delete(nodeId);
  }

  onRole(nodeId: NodeId, role: NodeRole, term: Term): void {
    this.#leading.delete(nodeId);
    if (role !== "leader") return;
    const leadership = { term, sinceUs: this.#options.nowUs() };
    this.#leading.set(nodeId, leadership);
    this.#elections.push(leadership);
  }

  onMessage(nodeId: NodeId, to: NodeId, message: Message): void {
    switch (message.kind) {
      case "appendRequest":
      case "heartbeatRequest":
        return this.#noteRound(nodeId, message);
      case "appendResponse":
      case "heartbeatResponse":
        return this.#notePromise(nodeId, to, message);
      case "voteRequest":
        if (message.isTransfer) this.#successors.add(`${nodeId} ${message.term}`);
        else this.#assertFree(nodeId, "campaigns");
        return;
      case "voteResponse":
        if (!message.isGranted || this.#successors.has(`${to} ${message.term}`)) return;
        return this.#assertFree(nodeId, `votes for node ${to}`);
      default:
        return;
    }
  }

  onCall({ call, outcome, askedNode, startedUs, lane }: RecordedCall): void {
    if (askedNode === undefined || call.kind === "write" || outcome.kind !== "answered") return;
    if (outcome.answer.kind === "write" || outcome.answer.result.consistency === "stale") return;
    const leadership = this.#leading.get(askedNode);
    if (leadership === undefined || leadership.sinceUs >= startedUs) return;
    const later = this.#elections.find(({ term, sinceUs }) => term > leadership.term && sinceUs < startedUs);
    assert(
      later === undefined,
      `${lane}: node ${askedNode} answered a ${call.consistency} read as the leader of term ${leadership.term}, ` +
        `${startedUs - (later?.sinceUs ?? 0)} us after the election of term ${later?.term}`,
    );
  }

  #noteRound(leader: NodeId, { term, round }: Round): void {
    let rounds = this.#rounds.get(leader);
    if (rounds?.term !== term) {
      rounds = { term, sentUs: new Map() };
      this.#rounds.set(leader, rounds);
    }
    if (!rounds.sentUs.has(round)) rounds.sentUs.set(round, this.#options.nowUs());
  }

  /**
   * Records until when a voter has promised not to vote. The time counts from when the leader sent the request, because
   * the voter cannot have started its promise earlier.
   */
  #notePromise(voter: NodeId, leader: NodeId, { term, round, promisedMs }: Promised): void {
    const rounds = this.#rounds.get(leader);
    const sentUs = rounds?.term === term ? rounds.sentUs.get(round) : undefined;
    if (promisedMs === undefined || sentUs === undefined) return;
    const untilUs = sentUs + Math.floor((promisedMs * 1_000 * MILLION) / (MILLION + this.#options.driftPpmMax));
    this.#promisedUntilUs.set(voter, Math.max(untilUs, this.#promisedUntilUs.get(voter) ?? 0));
  }

  #assertFree(nodeId: NodeId, action: string): void {
    const leftUs = (this.#promisedUntilUs.get(nodeId) ?? 0) - this.#options.nowUs();
    assert(leftUs <= 0, `node ${nodeId} ${action} ${leftUs} us before the end of its promise to a leader`);
  }
}
