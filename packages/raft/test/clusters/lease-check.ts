import type { NodeId, Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { Effect } from "../../src/core/effect.ts";
import type { RaftEvent } from "../../src/core/event.ts";
import type { Message } from "../../src/core/message.ts";

interface VoterTime {
  ticks: number;
  /** When the current step began, which may take many events. */
  stepTick: number;
  promisedTick: number;
  /** The same as `promisedTick`, but only of the answers that have left the node. */
  sentPromiseTick: number;
}

/**
 * Checks R13 across nodes whose clocks run at the same rate, for any settings, and over restarts:
 *
 * - A voter keeps its promises: meanwhile it neither votes nor campaigns, unless the leader hands over.
 * - While a leader answers reads from its lease, no later leader is elected.
 */
export class LeaseCheck {
  readonly #nodes = new Map<NodeId, VoterTime>();
  /** Candidates that a leader told to campaign. */
  readonly #successors = new Set<string>();
  readonly #leadingTerms = new Map<NodeId, Term>();
  #latestTerm = 0;
  /** The latest term of a leader when each read arrived that asked for a lease. */
  readonly #askedTerms = new Map<number, Term>();
  #stepReads: readonly number[] = [];
  /** The tick at which the promise in each answer ends. */
  readonly #promiseTicks = new WeakMap<Message, number>();

  noteArrival(event: RaftEvent): void {
    if (event.kind !== "readIndex" || event.mode !== "lease" || this.#askedTerms.has(event.token)) return;
    this.#askedTerms.set(event.token, this.#latestTerm);
  }

  /** Time passes on a node that is down, too. */
  noteStep(nodeId: NodeId, events: readonly RaftEvent[]): void {
    const node = this.#nodeOf(nodeId);
    node.stepTick = node.ticks;
    for (const event of events) if (event.kind === "tick") node.ticks += event.elapsedTicks;
    this.#stepReads = events.flatMap((event) => (event.kind === "readIndex" ? [event.token] : []));
  }

  noteEffect(nodeId: NodeId, effect: Effect, tickMs: number): void {
    if (effect.kind === "send") this.#noteMessage(nodeId, effect, tickMs);
    if (effect.kind === "roleChanged" && effect.role === "leader") {
      this.#leadingTerms.set(nodeId, effect.term);
      this.#latestTerm = Math.max(this.#latestTerm, effect.term);
    }
    if (effect.kind === "readReady") this.#checkRead(nodeId, effect.token);
  }

  noteLaunch(nodeId: NodeId, message: Message): void {
    const node = this.#nodeOf(nodeId);
    node.sentPromiseTick = Math.max(node.sentPromiseTick, this.#promiseTicks.get(message) ?? 0);
  }

  /** A crash loses the answers that still wait for the disk, so no leader can rely on their promises. */
  noteCrash(nodeId: NodeId): void {
    const node = this.#nodeOf(nodeId);
    node.promisedTick = node.sentPromiseTick;
  }

  /** An answer in the step of the question needed no round. */
  #checkRead(nodeId: NodeId, token: number): void {
    const askedTerm = this.#askedTerms.get(token);
    if (askedTerm === undefined || !this.#stepReads.includes(token)) return;
    const term = this.#leadingTerms.get(nodeId) ?? 0;
    assert(term >= askedTerm, `node ${nodeId} uses a lease of term ${term} in term ${askedTerm} (R13)`);
  }

  #noteMessage(nodeId: NodeId, { to, message }: Extract<Effect, { readonly kind: "send" }>, tickMs: number): void {
    const node = this.#nodeOf(nodeId);
    if ((message.kind === "appendResponse" || message.kind === "heartbeatResponse") && message.promisedMs) {
      const endTick = node.stepTick + Math.floor(message.promisedMs / tickMs);
      this.#promiseTicks.set(message, endTick);
      node.promisedTick = Math.max(node.promisedTick, endTick);
    }
    if (message.kind === "voteRequest" && message.isTransfer) this.#successors.add(`${nodeId} in ${message.term}`);
    const isCampaign = message.kind === "voteRequest" && !message.isTransfer;
    const isVote =
      message.kind === "voteResponse" && message.isGranted && !this.#successors.has(`${to} in ${message.term}`);
    if (!isCampaign && !isVote) return;
    const left = node.promisedTick - node.ticks;
    assert(left <= 0, `node ${nodeId} sends ${message.kind} ${left} ticks before its promise ends (R13)`);
  }

  #nodeOf(nodeId: NodeId): VoterTime {
    const node = this.#nodes.get(nodeId) ?? { ticks: 0, stepTick: 0, promisedTick: 0, sentPromiseTick: 0 };
    this.#nodes.set(nodeId, node);
    return node;
  }
}
