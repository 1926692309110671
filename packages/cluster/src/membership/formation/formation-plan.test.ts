import { expect, test } from "vitest";
import { down, empty, reportOf, SELF, strangerOf, viewOf, withLog } from "../../../test/formation-views.ts";
import { addressOf, membershipOf, peerOf, recordOf } from "../../../test/member-fakes.ts";
import { addressOf as textOfAddress } from "./address-reports.ts";
import {
  bootstrapPeers,
  isKnownMemberConnected,
  kinshipOf,
  missingMajority,
  planFormation,
  unlistedMembers,
} from "./formation-plan.ts";

const THREE = membershipOf([1, 2, 3]);
const ALONE = membershipOf([1]);
const MEMBERS = [SELF, withLog(2), withLog(3)];
/** A DNS name in the list of members. */
const APP = { name: "/dns/app/tcp/7600" };
const SELF_AS_APP = { ...SELF, ...APP };
const searching = (fields) => ({ search: { isSettled: true, foundingNodeCount: 3, uncounted: [], ...fields } });

const READY = { kind: "ready" };
const bootstrap = (...nodeIds) => ({ kind: "bootstrap", members: nodeIds.map(recordOf) });
const join = (...nodeIds) => ({ kind: "join", addresses: nodeIds.map(addressOf) });
const wait = (reason) => ({ kind: "wait", reason: expect.stringMatching(reason) });
const reject = (code, message) => ({
  kind: "reject",
  error: { code, retryable: false, message: expect.stringMatching(message) },
});

test.each([
  ["no list", [], {}, bootstrap(1)],
  ["only its own address", [{ ...SELF, name: "/ip4/10.0.0.1/tcp/7600" }], {}, bootstrap(1)],
  ["only localhost", [{ ...SELF, name: "/dns4/localhost/tcp/7600" }], {}, bootstrap(1)],
  ["empty nodes", [SELF, empty(3), empty(2)], {}, bootstrap(1, 2, 3)],
  ["a list without itself", [empty(2), empty(3)], {}, bootstrap(1, 2, 3)],
  ["a name for each node", [SELF_AS_APP, empty(2, { name: "/dns/b/tcp/1" })], {}, bootstrap(1, 2)],
  ["one node at two addresses", [SELF, empty(2, APP), empty(2, { ...APP, address: "/b" })], {}, bootstrap(1, 2)],
  [
    "an empty node with a lower id",
    [SELF, empty(0)],
    {},
    wait(/^node 0 founds the cluster; it needs the same list.*it$/),
  ],
  ["a member", [SELF, empty(2), withLog(3)], {}, join(3)],
  ["a member and a silent address", [down(2), withLog(3)], {}, join(3)],
  ["a silent address", [SELF, empty(2), down(3)], {}, wait(/a member: host-3:7600 cannot be reached \(down\)$/)],
  ["an address that was not asked", [empty(2), reportOf(3, "unasked")], {}, wait(/host-3:7600 has not answered yet$/)],
  [
    "a node that refuses it",
    [empty(2), reportOf(3, "refusing", { reason: "no" })],
    {},
    wait(/refuses this node \(no\)/),
  ],
  ["one node with another secret", [SELF, reportOf(2, "otherSecret")], {}, wait(/host-2:7600 has another secret/)],
  ["another secret at one of two nodes", [empty(2), reportOf(3, "otherSecret")], {}, wait(/another secret/)],
  ["a sign of an existing cluster", [SELF, empty(2)], { blockingReason: "a sign" }, wait(/^a sign$/)],
  ["a name for itself alone", [SELF_AS_APP], {}, reject("invalid_request", /voters: 3/)],
  ["a name for itself and another", [SELF_AS_APP, empty(2, APP)], {}, reject("invalid_request", /voters: 3/)],
  ["a name for two others", [SELF, empty(2, APP), empty(3, APP)], {}, reject("invalid_request", /voters: 3/)],
  [
    "a name that has led only to itself",
    [{ ...SELF, name: "/dns4/app/tcp/7600" }],
    {},
    reject("invalid_request", /voters: 3/),
  ],
  [
    "a name for two of its own addresses",
    [SELF_AS_APP, { ...SELF_AS_APP, address: "/b" }, empty(2)],
    {},
    bootstrap(1, 2),
  ],
  ["a balancer", [empty(2, { hasSameName: true })], {}, reject("invalid_request", /voters: 3/)],
  ["a name for too few", [SELF_AS_APP, empty(2, APP)], { voters: 3 }, wait(/needs 3 instances, and peers leads to 2;/)],
  ["a name for enough", [SELF_AS_APP, empty(2, APP), empty(3, APP)], { voters: 3 }, bootstrap(1, 2, 3)],
  ["a name with a silent address", [SELF_AS_APP, down(2, APP)], {}, wait(/app:7600 at host-2:7600 cannot.*voters: 3/)],
  ["a name with a silent address, and a number", [SELF_AS_APP, down(2, APP)], { voters: 2 }, wait(/\(down\)$/)],
  ["a name with an address that was not asked", [SELF_AS_APP, reportOf(2, "unasked", APP)], {}, wait(/yet$/)],
  ["a name with only silent addresses", [down(2, APP), down(3, APP)], {}, wait(/\(down\)$/)],
  ["a complete list, and a higher number", [SELF, empty(2)], { voters: 3 }, bootstrap(1, 2)],
  ["a settled search", [SELF, empty(2), empty(3)], searching(), bootstrap(1, 2, 3)],
  [
    "a search that goes on",
    [SELF, empty(2), empty(3)],
    searching({ isSettled: false }),
    wait(/^discovery may still.*instances$/),
  ],
  ["a search with too few", [SELF, empty(2)], searching({ uncounted: [down(3)] }), wait(/needs 3.*found 2,.*host-3/)],
  ["a search without a number", [SELF, empty(2)], searching({ foundingNodeCount: undefined }), wait(/no member/)],
  ["a search with a lower id", [SELF, empty(0), empty(2)], searching(), wait(/must reach every instance$/)],
  ["a search with a member", [SELF, withLog(2)], searching({ isSettled: false }), join(2)],
])("MF1: the next step of an empty node with %s", (_name, reports, fields, plan) => {
  expect(planFormation(viewOf(reports, fields))).toMatchObject(plan);
});

test.each([
  ["all are empty", [SELF, empty(2), empty(3)], {}, [1, 2, 3]],
  ["this node has a log", [SELF, empty(2)], { membership: ALONE }, undefined],
  ["another node has a log", [SELF, empty(2), withLog(3)], {}, undefined],
  ["an address is silent", [SELF, empty(2), down(3)], {}, undefined],
  ["an address leads to a clone", [SELF, reportOf(2, "clone")], {}, undefined],
])("MF1: the initial members that a node agrees to if %s", (_name, reports, fields, nodeIds) => {
  expect(bootstrapPeers(viewOf(reports, fields))).toEqual(nodeIds && new Set(nodeIds.map(peerOf)));
});

test.each([
  ["was removed", MEMBERS, { isRemoved: true }, reject("forbidden", /was removed/)],
  [
    "has a clone",
    [...MEMBERS, reportOf(4, "clone")],
    {},
    { kind: "reject", error: { code: "conflict", message: expect.stringMatching(/host-4:7600 runs on a clone/) } },
  ],
  [
    "alone has its secret",
    [SELF, reportOf(2, "otherSecret"), reportOf(3, "otherSecret")],
    {},
    reject("unauthorized", /\(host-2:7600, host-3:7600\)$/),
  ],
])("a node that %s is rejected, with or without a log", (_name, reports, fields, plan) => {
  for (const membership of [undefined, THREE]) {
    expect(planFormation(viewOf(reports, { membership, ...fields }))).toMatchObject(plan);
  }
});

const OTHER_CLUSTER = { kind: "reject", error: { code: "conflict", details: { reason: "otherCluster" } } };
const TWO = membershipOf([1, 2]);
const FIVE_LISTED = [SELF, withLog(2), down(3), down(4), down(5)];

test.each([
  ["ran alone, and has no list", ALONE, [], {}, READY],
  ["ran alone, and lists one more", ALONE, [SELF, empty(2)], {}, wait(/has 1 of the 2 voters that the list needs$/)],
  ["ran alone, and lists silent nodes", ALONE, [SELF, down(2), down(3)], {}, wait(/1 of the 2 voters.*host-2.*host-3/)],
  [
    "ran alone, and meets another log",
    ALONE,
    [SELF, empty(2), withLog(3)],
    {},
    reject("conflict", /directory and host-3/),
  ],
  ["ran alone, and is refused", ALONE, [SELF, reportOf(2, "refusing")], {}, OTHER_CLUSTER],
  ["ran alone, and has invited the other log", ALONE, [SELF, withLog(2)], { invited: [2] }, wait(/1 of the 2/)],
  ["has a learner", membershipOf([1], [2]), [SELF, withLog(2), down(3)], {}, wait(/1 of the 2/)],
  ["has a learner, and wants one voter", membershipOf([1], [2]), [SELF, withLog(2), down(3)], { voters: 1 }, READY],
  ["ran alone, and wants one voter", ALONE, [SELF, down(2), down(3)], { voters: 1 }, wait(/1 of the 2/)],
  ["is one of two, and lists three", TWO, [SELF, withLog(2), down(3)], {}, READY],
  ["is one of two, and lists four", TWO, FIVE_LISTED.slice(0, 4), {}, wait(/2 of the 3/)],
  ["is one of two, and meets an unknown log", TWO, [...FIVE_LISTED, withLog(6)], {}, wait(/2 of the 3/)],
  ["is one of three, and lists seven", THREE, [...FIVE_LISTED, down(6), down(7)], {}, READY],
  ["ran alone, with a name and a number", ALONE, [SELF_AS_APP], { voters: 3 }, wait(/1 of the 2/)],
  ["ran alone, with a name and no number", ALONE, [SELF_AS_APP], {}, READY],
  ["ran alone, with an address and a number", ALONE, [SELF], { voters: 3 }, READY],
  ["ran alone, and searches for three", ALONE, [SELF], searching(), wait(/1 of the 2 voters that it needs$/)],
  ["ran alone, and searches, but wants one voter", ALONE, [SELF], { ...searching(), voters: 1 }, READY],
  ["ran alone, and searches without a number", ALONE, [SELF], searching({ foundingNodeCount: undefined }), READY],
  ["knows no leader", THREE, MEMBERS, { hasLeader: false }, wait(/^the voters are electing a leader$/)],
  ["reaches no majority", THREE, MEMBERS, { hasLeader: false, connectedPeers: [] }, wait(/^2 of 3 voters are missing/)],
  ["is in a change of voters", membershipOf([1, 2, 3], [], [1]), MEMBERS, {}, wait(/being changed/)],
  ["is a learner", membershipOf([2], [1]), MEMBERS, {}, READY],
  ["is a learner without a leader", membershipOf([2], [1]), MEMBERS, { hasLeader: false }, wait(/electing/)],
  ["is not in its own log yet", membershipOf([2, 3]), MEMBERS, {}, wait(/catching up/)],
])("MF2: the next step of a node that %s", (_name, membership, reports, fields, plan) => {
  expect(planFormation(viewOf(reports, { membership, ...fields }))).toMatchObject(plan);
});

const UNSETTLED = searching({ isSettled: false });

test.each([
  ["all members have answered", THREE, MEMBERS, {}, READY],
  ["an address was not asked", THREE, [...MEMBERS, reportOf(4, "unasked")], {}, wait(/not all listed/)],
  ["an address is silent", THREE, [...MEMBERS, down(4)], {}, READY],
  ["a stranger is empty", THREE, [...MEMBERS, empty(4)], {}, READY],
  ["a stranger has a log", THREE, [...MEMBERS, withLog(4)], {}, wait(/not all listed/)],
  [
    "only another stranger has answered",
    THREE,
    [...MEMBERS, withLog(4)],
    { strangers: [strangerOf(5)] },
    wait(/not all/),
  ],
  ["that stranger has answered", THREE, [...MEMBERS, withLog(4)], { strangers: [strangerOf(5), strangerOf(4)] }, READY],
  ["it has two voters, and its search goes on", TWO, [SELF], UNSETTLED, wait(/discovery may still/)],
  ["it has two voters, and its search has settled", TWO, [SELF], searching(), READY],
  ["it has two voters, and a list", TWO, [SELF], {}, READY],
  ["it has three voters, and its search goes on", THREE, [SELF], UNSETTLED, READY],
])("MF7: the next step of a member that has just started if %s", (_name, membership, reports, fields, plan) => {
  const planOf = (more) => planFormation(viewOf(reports, { membership, ...fields, ...more }));
  expect(planOf({ isStarting: true })).toMatchObject(plan);
  expect(planOf({ isStarting: false })).toEqual(READY);
  expect(planOf({ isStarting: true, hasLeader: false })).toMatchObject(wait(/electing/));
});

test.each([
  [
    "another founding",
    THREE,
    "own",
    [strangerOf(4, "own"), strangerOf(5, "x")],
    reject("conflict", /^this directory and the node at host-5/),
  ],
  ["its own founding", THREE, "own", [strangerOf(4, "own")], READY],
  ["another founding without a leader", THREE, "own", [strangerOf(4, "x", false)], READY],
  ["a founding without an id", THREE, "own", [strangerOf(4, undefined)], READY],
  ["another founding that is not listed", THREE, "own", [strangerOf(9, "x")], READY],
  ["another founding before it knows its own", THREE, undefined, [strangerOf(4, "x")], READY],
  [
    "two foundings while it is empty",
    undefined,
    undefined,
    [strangerOf(4, "x"), strangerOf(5, "y")],
    reject("conflict", /^the node at host-4:7600 and the node at host-5/),
  ],
  ["one founding while it is empty", undefined, undefined, [strangerOf(4, "x"), strangerOf(5, "x")], join(4, 5)],
])("MF7: the next step of a node that meets %s", (_name, membership, foundingId, strangers, plan) => {
  expect(planFormation(viewOf([withLog(4), withLog(5)], { membership, foundingId, strangers }))).toMatchObject(plan);
});

test.each([
  [2, "own", "own"],
  [4, "own", "own"],
  [5, "own", "other"],
  [6, "own", "unknown"],
  [7, "own", "unknown"],
  [5, undefined, "unknown"],
])(
  "a peer belongs to this cluster if it is a member or has the same founding id (node %i, own id %s)",
  (nodeId, foundingId, kinship) => {
    const strangers = [strangerOf(4, "own"), strangerOf(5, "x"), strangerOf(6, undefined)];
    expect(kinshipOf(viewOf([], { membership: THREE, foundingId, strangers }), peerOf(nodeId))).toBe(kinship);
  },
);

test.each([
  [THREE, [9, 3], true],
  [THREE, [9], false],
  [undefined, [3], false],
])("only a connected peer in its own membership is a known member (row %#)", (membership, connected, isConnected) => {
  expect(isKnownMemberConnected(viewOf([], { membership, connectedPeers: connected.map(peerOf) }))).toBe(isConnected);
});

test.each([
  [undefined, [], undefined],
  [ALONE, [], undefined],
  [THREE, [2], undefined],
  [membershipOf([1, 2, 3], [4, 5]), [2], undefined],
  [THREE, [], "2 of 3 voters are missing"],
  [TWO, [], "1 of 2 voters are missing"],
  [membershipOf([2, 3, 4], [1]), [2], "2 of 3 voters are missing"],
])("a majority is missing when half of the voters are (row %#)", (membership, connected, text) => {
  expect(missingMajority(viewOf([], { membership, connectedPeers: connected.map(peerOf) }))?.split(";")[0]).toBe(text);
});

const WITH_LEARNER = { membership: membershipOf([1, 2, 3], [4]) };

test.each([
  ["nothing else is known", [], {}, ["names", "recover"]],
  ["the list says why", [down(2), down(3)], {}, ["recover"]],
  ["the list explains only one", [down(2)], {}, ["names", "recover"]],
  ["the node has just started", [], { isStarting: true }, ["names"]],
  ["a member was just lost", [], { hasJustLostMember: true }, ["names"]],
  ["an unknown node with a log answers", [empty(8), withLog(9)], {}, ["names"]],
  ["an empty node and a member answer", [empty(9), withLog(2)], {}, ["names", "recover"]],
  [
    "a member without a vote runs",
    [down(2), down(3)],
    { ...WITH_LEARNER, connectedPeers: ["peer-4"] },
    ["names", "moved", "recover"],
  ],
  ["this node has no vote", [], { membership: membershipOf([2, 3], [1]) }, ["names", "moved", "recover"]],
  ["a member without a vote is absent too", [], WITH_LEARNER, ["names", "recover"]],
])(
  "a recovery, which loses writes, is advised only when nothing else explains the loss: %s",
  (_name, reports, fields, parts) => {
    const text = missingMajority(viewOf(reports, { membership: THREE, connectedPeers: [], ...fields }));
    const signs = {
      names: "node 2 at host-2:7600 does not answer",
      moved: "stopped later",
      recover: "aspen-node recover",
    };
    expect(Object.keys(signs).filter((part) => text.includes(signs[part]))).toEqual(parts);
  },
);

test.each([
  ["a complete list leads to another node", [SELF, withLog(2), empty(4)], {}, [3]],
  ["the list leads to it", MEMBERS, {}, []],
  ["it is connected", [SELF, withLog(2)], { connectedPeers: ["peer-3"] }, []],
  ["an address is silent", [SELF, withLog(2), down(4)], {}, []],
  ["discovery has missed it", [SELF, withLog(2)], searching(), []],
  ["this node is empty", [SELF], { membership: undefined }, []],
])("MF3: a member counts as replaced only if no address can lead to it: %s", (_name, reports, fields, nodeIds) => {
  expect(unlistedMembers(viewOf(reports, { membership: THREE, connectedPeers: [], ...fields }))).toEqual(nodeIds);
});

test.each([
  [[`${addressOf(2)}/p2p/peer-2`, "/second"], "host-2:7600"],
  [["/relay/p2p/one/p2p-circuit/p2p/two"], "/relay/p2p/one/p2p-circuit"],
  [[], "no address"],
])("messages name the addresses %j as %s", (addresses, text) => {
  expect(textOfAddress({ addresses })).toBe(text);
});

test.each([
  [[down(2)], {}],
  [[SELF_AS_APP], { voters: 3 }],
  [[empty(0)], {}],
  [[SELF], searching()],
  [[down(2)], { membership: ALONE }],
  [[], { membership: THREE, hasLeader: false, connectedPeers: [] }],
])("a node that waits for others names what is wrong with its own addresses (row %#)", (reports, fields) => {
  const own = {
    listen: [],
    announce: [],
    dhtListen: [],
    peers: [],
    addresses: [],
    misleading: [],
    sourceFailures: ["no mDNS"],
  };
  expect(planFormation(viewOf(reports, { own, ...fields }))).toMatchObject(wait(/; no mDNS$/));
});
