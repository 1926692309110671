import type { ClusterState, NodeMetrics } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { membersOf, memberStatuses } from "../members/member-status.ts";
import { nodeLabel, placeOf } from "../members/node-label.ts";
import { unreachableAfter, type Probe } from "../members/probe.ts";
import { clusterFindings, HEALTH_BOUNDS_DEFAULT, memberFindings, verdictOf } from "./health-finding.ts";
import { healthText } from "./health-text.ts";

const EXPIRED = unreachableAfter(new AspenError("unauthorized", "the ticket has expired"));
const FULL = unreachableAfter(new AspenError("resource_exhausted", "the node serves at most 1 clients"));
const SILENT = unreachableAfter(new AspenError("timeout", "no answer"));
const DOWN: Probe = { ...SILENT, code: "unavailable", contact: "refused" };

function answer(nodeId: number, leader: number | undefined, more: { hears?: number[]; node?: object } = {}): Probe {
  const role = leader === nodeId ? "leader" : "follower";
  const metrics = { nodeId, leader, role, committedIndex: 5, appliedIndex: 5, lastLogId: { index: 5 }, peers: [] };
  const peers = (more.hears ?? []).map((peer) => ({ nodeId: peer, contact: "answering" }));
  const details = more.node && { disputedWith: [], node: more.node };
  return { kind: "answered", metrics: metrics as unknown as NodeMetrics, observation: { peers }, details } as Probe;
}

function statusesOf(probes: readonly Probe[]) {
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, addresses: [`/ip4/10.0.0.${nodeId}/tcp/7600/p2p/p${nodeId}`] }));
  const membership = { voters: [1, 2, 3], outgoingVoters: [], learners: [], nodes };
  const members = membersOf({ membership } as unknown as ClusterState);
  return memberStatuses(members.map((member, at) => ({ member, probe: probes[at] as Probe })));
}

function judge(probes: readonly Probe[]) {
  const statuses = statusesOf(probes);
  const cluster = clusterFindings(statuses, HEALTH_BOUNDS_DEFAULT);
  const all = [...statuses.flatMap((status) => memberFindings(status, HEALTH_BOUNDS_DEFAULT)), ...cluster];
  return { kinds: cluster.map(({ kind }) => kind), verdict: verdictOf(all), text: JSON.stringify(all.map(healthText)) };
}

test.each([
  ["every voter refuses the ticket", [EXPIRED, EXPIRED, EXPIRED], "3 of 3 voters refuse the ticket"],
  ["no voter is reached", [SILENT, SILENT, SILENT], "3 of 3 voters were not reached"],
  ["one voter refuses the ticket and the rest is silent", [EXPIRED, SILENT, SILENT], "1 of 3 voters refuses"],
  ["only the leader is reached", [answer(1, 1), SILENT, SILENT], "a node that answers has a leader"],
  ["the leader hears the voters whose addresses lead nowhere", [answer(1, 1, { hears: [2, 3] }), DOWN, DOWN], "is cut"],
])("OQ1: no outage is claimed if %s", (_name, probes, seen) => {
  const { kinds, verdict, text } = judge(probes);
  expect([kinds, verdict]).toEqual([["quorumUnknown"], "unknown"]);
  expect(text).toContain(seen);
  expect(text).not.toMatch(/writes fail|recover|replace|not running/);
});

test.each([
  ["all voters refuse the connection", [DOWN, DOWN, DOWN]],
  ["two voters refuse the connection, and the third the ticket", [DOWN, DOWN, EXPIRED]],
  ["the voter that answers has no leader, and the rest is silent", [answer(1, undefined), SILENT, SILENT]],
])("OQ1: the majority is lost if %s", (_name, probes) => {
  expect(judge(probes)).toMatchObject({ kinds: ["noQuorum"], verdict: "unhealthy" });
});

test("a voter without a leader shows no lost majority while the others refuse the ticket", () => {
  const { kinds, text } = judge([answer(1, undefined), EXPIRED, EXPIRED]);
  expect(kinds).toEqual(["quorumUnknown"]);
  expect(text).not.toContain("recover");
});

test.each([
  ["refuses the ticket", EXPIRED, [], "unknown"],
  ["accepts no more clients", FULL, [], "unhealthy"],
  ["is silent", SILENT, ["noSpareVoter"], "unhealthy"],
])("a third voter that %s is a spare only if it is known to run", (_name, probe, kinds, verdict) => {
  expect(judge([answer(1, 1), answer(2, 1), probe])).toMatchObject({ kinds, verdict });
});

test("a member is named by its own host name, else by the one that others remember, else by its address", () => {
  const peerHosts = [
    { nodeId: 1, hostName: "old" },
    { nodeId: 2, hostName: "db-2\u001b" },
  ];
  const statuses = statusesOf([answer(1, 1, { node: { hostName: "db-1", peerHosts } }), DOWN, DOWN]);
  const labels = statuses.map((status) => nodeLabel(status.member.nodeId, placeOf(status)));
  expect(labels).toEqual(["1 (db-1)", expect.stringMatching(/^2 \(db-2\\\w+\)$/), "3 (10.0.0.3:7600)"]);
});
