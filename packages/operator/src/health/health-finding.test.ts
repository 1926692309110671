import type { ClusterState, NodeMetrics } from "@aspenjs/ports";
import { expect, test } from "vitest";
import { membersOf, memberStatuses } from "../members/member-status.ts";
import type { Probe } from "../members/probe.ts";
import { clusterFindings, HEALTH_BOUNDS_DEFAULT } from "./health-finding.ts";

test("a joint membership has no quorum without a majority of the old voters", () => {
  const membership = { voters: [1], outgoingVoters: [1, 2], learners: [], nodes: [] };
  const metrics = { nodeId: 1, committedIndex: 0, appliedIndex: 0, peers: [] } as unknown as NodeMetrics;
  const answered: Probe = { kind: "answered", metrics, observation: undefined, damage: undefined };
  const away: Probe = { kind: "unreachable", code: "unavailable", reason: "", contact: "silent", isRemoved: false };
  const members = membersOf({ membership } as unknown as ClusterState);
  const statuses = memberStatuses(members.map((member) => ({ member, probe: member.nodeId === 1 ? answered : away })));
  expect(clusterFindings(statuses, HEALTH_BOUNDS_DEFAULT)).toEqual([
    { severity: "fault", kind: "noQuorum", answering: 1, voters: 2, needed: 2 },
  ]);
});
