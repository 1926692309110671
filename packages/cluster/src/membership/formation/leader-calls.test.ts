import { leaderHintOf, notMemberError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { empty, strangerOf, viewOf, withLog } from "../../../test/formation-views.ts";
import { membershipOf, peerOf, recordOf } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { LeaderCalls, namesMissingVoters } from "./leader-calls.ts";

const DOWN = new AspenError("unavailable", "down");
const FEW = new AspenError("unavailable", "few", { details: { missingVoters: true } });
const FINAL = new AspenError("forbidden", "never");
const DENIAL = notMemberError();
const INVALID = new AspenError("invalid_request", "another peer responds at its address");
const announcementOf = (nodeId, fields) => ({ node: recordOf(nodeId), phase: "complete", unlisted: [], ...fields });

/** Node 1 is a member with 2 and 3. `answers` has the error or the reason to wait with which each node responds. */
function setUp({ reports = [], responses = {}, role = "follower", leader, ...fields } = {}) {
  const { membership = membershipOf([1, 2, 3]) } = fields;
  const clock = { timeMs: 0, nowMs: () => clock.timeMs };
  const view = viewOf(reports, { membership, hasLeader: leader !== undefined, foundingId: "own", ...fields });
  const request = async (peerId) => {
    const response = responses[peerId.slice("peer-".length)];
    if (response instanceof Error) throw response;
    return response;
  };
  const keeper = { isOver: false, receive: mockFunction(async () => ({ kind: "wait", reason: "later" })) };
  const deps = {
    raft: { view: { role, leader } },
    directory: {
      membership,
      peerIdOf: peerOf,
      isMember: (peerId) => membership.nodes.some((node) => node.peerId === peerId),
    },
    transport: { connectedPeers: ["peer-2", "peer-3"] },
    peers: { request: mockFunction(request) },
    knownPeers: { note: mockFunction() },
    keeper: mockFunction(() => keeper),
  };
  const calls = new LeaderCalls({ ...deps, view: () => view, clock });
  const asked = () => deps.peers.request.mock.calls.map(([peerId]) => peerId);
  return { ...deps, view, clock, calls, asked };
}

const denied = (isOwnCluster, nodeId) => ({ kind: "denied", isOwnCluster, by: `host-${nodeId}:7600` });
const failed = (error) => ({ kind: "failed", error });

test.each([
  [{ 4: DOWN, 2: undefined, 5: "later" }, { kind: "agreed" }],
  [
    { 4: DENIAL, 2: DOWN, 5: "later" },
    { kind: "wait", reason: "later" },
  ],
  [{ 4: DENIAL, 2: DOWN, 5: DENIAL }, denied(false, 4)],
  [{ 4: DENIAL, 2: DENIAL, 5: DENIAL }, denied(true, 2)],
  [{ 4: DOWN, 2: FEW, 5: FINAL }, failed(FINAL)],
  [{ 4: DOWN, 2: FEW, 5: DOWN }, failed(FEW)],
  [{ 4: DOWN, 2: DOWN, 5: DOWN }, failed(DOWN)],
])(
  "without a leader, an instance takes the most telling response of the listed nodes (row %#)",
  async (responses, expected) => {
    const { calls } = setUp({ reports: [withLog(4), withLog(2), withLog(5)], responses });
    expect(await calls.announce(announcementOf(1))).toEqual(expected);
  },
);

test("nodes with a log and a leader are asked first, and those of another cluster never", async () => {
  const reports = [empty(4), withLog(5), withLog(6), withLog(7), withLog(2)];
  const strangers = [
    strangerOf(4, undefined, false),
    strangerOf(5, "own", false),
    strangerOf(6, "other"),
    strangerOf(7, "own"),
  ];
  const { calls, asked } = setUp({ reports, strangers, responses: { 2: DOWN, 4: DOWN, 5: DOWN, 7: DOWN } });
  await calls.announce(announcementOf(1));
  expect(asked()).toEqual([7, 2, 5, 4].map(peerOf));
});

test("an instance that reaches no other has no consent", async () => {
  expect(await setUp().calls.announce(announcementOf(1))).toMatchObject(failed({ code: "unavailable" }));
});

test.each([
  [undefined, { kind: "agreed" }],
  [DOWN, failed(DOWN)],
  [INVALID, failed(INVALID)],
  [DENIAL, denied(true, 1)],
])("an instance that knows its leader asks only that one (row %#)", async (response, expected) => {
  const { calls, peers } = setUp({ reports: [withLog(2)], leader: 3, responses: { 3: response } });
  expect(await calls.announce(announcementOf(1))).toEqual(expected);
  expect(peers.request.mock.calls).toEqual([["peer-3", announcementOf(1)]]);
});

test.each([
  [4, 4, false],
  [4, 2, true],
  [3, 2, false],
])(
  "the leader dials an instance only if its announcement was forwarded and it is not connected (row %#)",
  async (nodeId, sender, isNoted) => {
    const { calls, keeper, knownPeers } = setUp({ role: "leader", leader: 1 });
    expect(await calls.receive(announcementOf(nodeId), peerOf(sender))).toBe("later");
    expect(keeper().receive).toHaveBeenCalledWith(announcementOf(nodeId));
    expect(knownPeers.note.mock.calls).toMatchObject(isNoted ? [[recordOf(nodeId)]] : []);
  },
);

test.each([undefined, { isOver: true }])(
  "a leader whose duties have not begun (%j) gives no consent",
  async (state) => {
    const { calls, keeper } = setUp({ role: "leader", leader: 1 });
    keeper.mockReturnValue(state);
    await expect(calls.receive(announcementOf(2), "peer-2")).rejects.toMatchObject({ code: "unavailable" });
  },
);

test.each([
  ["a stranger speaks for another node", { role: "leader", leader: 1 }, 5, "forbidden", undefined],
  ["no leader is known", {}, 4, "unavailable", undefined],
  ["the message was forwarded once", { leader: 3 }, 2, "not_leader", 3],
  ["the leader denies the membership", { leader: 3, responses: { 3: DENIAL } }, 4, "forbidden", undefined],
])("the announcement of node 4 fails if %s", async (_name, scene, sender, code, hint) => {
  const error = await setUp(scene)
    .calls.receive(announcementOf(4), peerOf(sender))
    .catch((cause) => cause);
  expect([error.code, leaderHintOf(error)]).toEqual([code, hint]);
});

test.each([
  ["unavailable", {}, true],
  ["not_leader", {}, true],
  ["unavailable", { role: "leader", leader: 1 }, true],
  ["unavailable", { leader: 2 }, false],
  ["unavailable", { connectedPeers: ["peer-2"] }, false],
  ["forbidden", {}, false],
])(
  "an error names the missing voters only if the lack of a majority can have caused it (%s, %j)",
  (code, scene, isExplained) => {
    const error = setUp({ connectedPeers: [], ...scene }).calls.explain(
      new AspenError(code, "no", { details: { own: 1 } }),
    );
    expect([error.code, error.details.own, namesMissingVoters(error)]).toEqual([code, 1, isExplained]);
    expect(error.message).toMatch(isExplained ? /^no: 2 of 3 voters are missing/ : /^no$/);
  },
);

test("the missing voters are named only for a moment after they are back", () => {
  const { calls, view, clock } = setUp({ connectedPeers: [] });
  calls.explain(DOWN);
  view.connectedPeers = ["peer-2"];
  expect(namesMissingVoters(calls.explain(DOWN))).toBe(true);
  clock.timeMs += limits.pollMs;
  expect(calls.explain(DOWN)).toBe(DOWN);
});
