import { findNodeRecord, memberIds, type ClusterState, type NodeId } from "@aspenjs/ports";
import { causeOfFailure, type Probe } from "./probe.ts";
import type { ContactReport, UnreachableCause } from "./unreachable-cause.ts";

export interface Member {
  readonly nodeId: NodeId;
  /** `outgoing` voters leave with the membership change in progress. */
  readonly kind: "voter" | "learner" | "outgoing";
  /**
   * Set during a membership change (joint consensus) if the member is one of the old voters, whose majority is needed
   * too.
   */
  readonly isOldVoter?: boolean;
  readonly peerId: string;
  readonly addresses: readonly string[];
}

export interface ProbedMember {
  readonly member: Member;
  readonly probe: Probe;
}

export interface MemberStatus extends ProbedMember {
  /** Committed entries that the node has not applied; `undefined` if it did not answer. */
  readonly lag: number | undefined;
  /** Why the member did not answer; `undefined` if it did. */
  readonly unreachableCause: UnreachableCause | undefined;
  /** The name of the member's host, as it says itself or as another member remembers it. */
  readonly hostName?: string | undefined;
}

export function membersOf({ membership }: ClusterState): Member[] {
  return memberIds(membership).map((nodeId) => {
    const record = findNodeRecord(membership, nodeId);
    const old = membership.outgoingVoters.includes(nodeId) ? { isOldVoter: true } : {};
    return { nodeId, kind: kindOf(nodeId), ...old, peerId: record?.peerId ?? "", addresses: record?.addresses ?? [] };
  });

  function kindOf(nodeId: NodeId): Member["kind"] {
    if (membership.voters.includes(nodeId)) return "voter";
    return membership.learners.includes(nodeId) ? "learner" : "outgoing";
  }
}

/**
 * Returns the sets of voters of which every decision needs a majority: the new and the old set during a membership
 * change, and otherwise one.
 */
export function voterSets(members: readonly MemberStatus[]): readonly (readonly MemberStatus[])[] {
  const old = members.filter(({ member }) => member.isOldVoter === true);
  return [members.filter(({ member }) => member.kind === "voter"), ...(old.length > 0 ? [old] : [])];
}

/** Derives the status of each member from the answers of all. */
export function memberStatuses(probed: readonly ProbedMember[]): readonly MemberStatus[] {
  const probes = probed.map(({ probe }) => probe);
  const committed = Math.max(
    0,
    ...probes.map((probe) => (probe.kind === "answered" ? probe.metrics.committedIndex : 0)),
  );
  return probed.map(({ member, probe }) => ({
    member,
    probe,
    // The nodes answered at different times, so one may have applied more than another one had committed.
    lag: probe.kind === "answered" ? Math.max(0, committed - probe.metrics.appliedIndex) : undefined,
    unreachableCause:
      probe.kind === "unreachable" ? causeOfFailure(probe, contactReports(member.nodeId, probes)) : undefined,
    hostName: hostNameOf(member.nodeId, probes),
  }));
}

function hostNameOf(nodeId: NodeId, probes: readonly Probe[]): string | undefined {
  const answers = probes.filter((probe) => probe.kind === "answered");
  const own = answers.find(({ metrics }) => metrics.nodeId === nodeId)?.details?.node?.hostName;
  const remembered = answers.flatMap(({ details }) => details?.node?.peerHosts ?? []);
  return own ?? remembered.find((host) => host.nodeId === nodeId)?.hostName;
}

function contactReports(nodeId: NodeId, probes: readonly Probe[]): readonly ContactReport[] {
  return probes.flatMap((probe) => {
    if (probe.kind === "unreachable") return [];
    const peer = probe.observation?.peers.find((candidate) => candidate.nodeId === nodeId);
    return peer === undefined ? [] : [{ by: probe.metrics.nodeId, contact: peer.contact }];
  });
}
