/**
 * Judges whether a cluster has a majority of its voters.
 *
 * Invariant
 * OQ1  A lost majority is reported only if it was seen: too many voters refuse the connection or were removed, or a
 *      voter that answers lacks a working leader, and no other node has one. A voter that refuses the ticket, or that
 *      another node hears, counts as running.
 */
import type { NodeMetrics } from "@aspenjs/ports";
import { voterSets, type MemberStatus } from "../members/member-status.ts";
import { showsRunning } from "../members/unreachable-cause.ts";

export type QuorumFinding =
  | { readonly kind: "noQuorum"; readonly answering: number; readonly voters: number; readonly needed: number }
  /** Too few voters answer this machine to tell, but nothing shows that the majority is lost. */
  | {
      readonly kind: "quorumUnknown";
      readonly answering: number;
      readonly voters: number;
      /** The voters that refuse the ticket. */
      readonly refusing: number;
      /** Whether a node that answers has a working leader. */
      readonly hasLeader: boolean;
    }
  /** A quorum of voters runs, but the loss of one more voter would leave too few. */
  | { readonly kind: "noSpareVoter"; readonly answering: number; readonly voters: number };

type Rated = QuorumFinding & { readonly severity: "fault" | "notice" };

const WORST_FIRST = ["noQuorum", "quorumUnknown", "noSpareVoter"] as const;

export function quorumFindings(
  members: readonly MemberStatus[],
  hasWorkingLeader: (metrics: NodeMetrics) => boolean,
): readonly Rated[] {
  const hasLeader = members.some(({ probe }) => probe.kind === "answered" && hasWorkingLeader(probe.metrics));
  const findings = voterSets(members).flatMap((voters) => majorityFindings(voters, hasLeader));
  return WORST_FIRST.flatMap((worst) => findings.filter(({ kind }) => kind === worst)).slice(0, 1);
}

function majorityFindings(allVoters: readonly MemberStatus[], hasLeader: boolean): readonly Rated[] {
  const count = (matches: (voter: MemberStatus) => boolean): number => allVoters.filter(matches).length;
  const voters = allVoters.length;
  const needed = Math.floor(voters / 2) + 1;
  const answering = count(({ probe }) => probe.kind === "answered");
  const running = answering + count(({ unreachableCause: cause }) => cause !== undefined && showsRunning(cause));
  if (answering >= needed) {
    const hasSpare = running > needed || running === voters;
    return hasSpare ? [] : [{ severity: "notice", kind: "noSpareVoter", answering, voters }];
  }
  const isSeenLost = voters - count(isSeenDown) < needed || (answering > 0 && !hasLeader && running < needed);
  if (isSeenLost) return [{ severity: "fault", kind: "noQuorum", answering, voters, needed }];
  const refusing = count(({ unreachableCause: cause }) => cause?.kind === "ticketRefused");
  return [{ severity: "fault", kind: "quorumUnknown", answering, voters, refusing, hasLeader }];
}

function isSeenDown({ probe, unreachableCause: cause }: MemberStatus): boolean {
  if (probe.kind === "answered") return false;
  return probe.isRemoved || probe.code === "not_initialized" || cause?.kind === "processGone";
}
