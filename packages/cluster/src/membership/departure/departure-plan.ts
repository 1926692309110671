/**
 * Decides when a node that closes may stop. MEMBERSHIP.md draws these states, and has the rule in full.
 *
 * The node cannot know whether it will be restarted, replaced, or is part of a stop of all instances. So it assumes
 * that its disk is deleted afterwards, unless no other member stays: then no successor can take anything over, and
 * waiting would not help.
 *
 * Invariant
 * MF6  While another member may stay, an instance stops only with the consent of the leader, and after the members that
 *      stay have its content. If it cannot get both, it stops at the end of `handOverMs`, and its application is told.
 *      A process that takes over its directory inherits this duty.
 */
import type { Membership, NodeId } from "@aspenjs/ports";
import { isQuorum } from "../../core/secrets/rotation-steps.ts";
import type { LeaderResponse } from "../formation/leader-calls.ts";
import { timing } from "../formation/timing.ts";

/** What a closing node knows about another member. */
export type Standing =
  /** The member is connected, and has not said that it is closing. */
  | "staying"
  /** The member is connected, and has said that it is closing. */
  | "closing"
  /** The member has said that it is closing, and is no longer connected. */
  | "left"
  /**
   * The member has disconnected recently without notice. It may be cut off by an outage, or be restarting. Later it
   * counts as `gone`.
   */
  | "unheard"
  | "gone";

/** The progress of handing this node's large values and documents over to the members that stay. */
export type ContentHandOver =
  | { readonly kind: "pending"; readonly reason: string }
  /** The members that stay have everything that this node had at the time `asOfMs`. */
  | { readonly kind: "done"; readonly asOfMs: number };

export interface DepartureView {
  readonly nodeId: NodeId;
  readonly membership: Membership;
  readonly standings: ReadonlyMap<NodeId, Standing>;
  /** The time since the call of `close`. All other times in this view count from that call too. */
  readonly elapsedMs: number;
  /** The time that the whole hand-over may take. */
  readonly handOverMs: number;
  /**
   * The leader's latest response to the request to leave, and since when its responses have been of that kind.
   * `undefined` until it was asked.
   */
  readonly leader: { readonly response: LeaderResponse; readonly sinceMs: number } | undefined;
  readonly content: ContentHandOver;
}

export type DepartureState =
  /** The node does not offer its vote yet, because the instances that would take it may be about to close too. */
  | { readonly kind: "deferring"; readonly reason: string }
  /**
   * The node waits for the leader's consent, which comes when its vote has moved, or a majority of the voters stays
   * without it.
   */
  | { readonly kind: "handingOverVote"; readonly reason: string }
  | { readonly kind: "handingOverContent"; readonly reason: string }
  | { readonly kind: "handedOver" }
  /** All instances are stopping together, so there is no member to hand over to. */
  | { readonly kind: "allStop" }
  | { readonly kind: "failed"; readonly reason: string };

export function planDeparture(view: DepartureView): DepartureState {
  const state = handOverState(view);
  if (state.kind === "handedOver") return state;
  const mayAnyStay = membersThatAre(view, "staying", "unheard").length > 0;
  if (!mayAnyStay && isMajority(view, "closing", "left")) return { kind: "allStop" };
  if (!mayAnyStay || !isMajority(view, "staying", "unheard", "closing")) {
    return { kind: "failed", reason: "the cluster has no majority" };
  }
  if (remainingMs(view) > 0) return state;
  return { kind: "failed", reason: `${state.reason} (the option handOverMs allows ${view.handOverMs / 1_000} s)` };
}

/** How much longer the node may wait for the others. */
export function remainingMs(view: DepartureView): number {
  return view.handOverMs - stepMs(view, timing.censusMs) - view.elapsedMs;
}

/** Limits a step of a fixed length to a quarter of the hand-over, so that a short one has time left for its work. */
export function stepMs({ handOverMs }: DepartureView, usualMs: number): number {
  return Math.min(usualMs, Math.floor(handOverMs / 4));
}

/** Whether the cluster loses its majority unless this node, or another one that has left with its vote, comes back. */
export function isVoteNeeded(view: DepartureView): boolean {
  const { membership, nodeId } = view;
  const isVoter = [...membership.voters, ...membership.outgoingVoters].includes(nodeId);
  return isVoter && !isQuorum(membership, membersThatAre(view, "staying"));
}

export function membersThatAre({ standings }: Pick<DepartureView, "standings">, ...wanted: Standing[]): NodeId[] {
  return [...standings].flatMap(([nodeId, standing]) => (wanted.includes(standing) ? nodeId : []));
}

function handOverState(view: DepartureView): Exclude<DepartureState, { kind: "allStop" | "failed" }> {
  const { leader, content } = view;
  if (leader === undefined) {
    return view.elapsedMs < deferralMs(view)
      ? { kind: "deferring", reason: "this instance waits to see whether all instances stop" }
      : { kind: "handingOverVote", reason: "the leader has not answered" };
  }
  const { response, sinceMs } = leader;
  if (response.kind === "wait") return { kind: "handingOverVote", reason: response.reason };
  if (response.kind === "failed") {
    return { kind: "handingOverVote", reason: `the leader does not answer: ${response.error.message}` };
  }
  if (content.kind === "pending") return { kind: "handingOverContent", reason: content.reason };
  // A hand-over of content from before the leader's consent is not enough: until the consent, this node may have become
  // one of only two members that store a new value.
  if (content.asOfMs < sinceMs) return { kind: "handingOverContent", reason: "the latest writes are being copied" };
  return { kind: "handedOver" };
}

/**
 * Returns how long a closing voter waits before it offers its vote. If votes move while all instances stop, the next
 * start needs the instances that took them. The wait is longer when a majority of the votes would move, because the
 * former voters then could not start by themselves.
 */
function deferralMs(view: DepartureView): number {
  const { voters } = view.membership;
  const hasSuccessor = membersThatAre(view, "staying").some((nodeId) => !voters.includes(nodeId));
  if (!voters.includes(view.nodeId) || !hasSuccessor) return 0;
  return stepMs(view, isMajority(view, "closing", "left") ? timing.majorityDeferralMs : timing.voteDeferralMs);
}

/** Whether this node and the members with these standings are a majority of the voters. */
function isMajority(view: DepartureView, ...standings: Standing[]): boolean {
  return isQuorum(view.membership, [view.nodeId, ...membersThatAre(view, ...standings)]);
}
