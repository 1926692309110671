import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { addressOf, createConnections, membershipOf, observe, recordOf } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { MemberStandings } from "./member-standings.ts";

const PEER = "peer-2";
const refused = () => Promise.reject(Object.assign(new Error("refused"), { code: "ECONNREFUSED" }));
const silent = () => Promise.reject(new AspenError("timeout", "no answer"));

/** Node 1 has the connected members 2 and 3. Member 2 has two addresses. */
function setUp() {
  const clock = createVirtualClock({ startMs: 100_000 });
  const transport = Object.assign(createConnections(PEER, "peer-3"), { probe: mockFunction(silent) });
  const members = [recordOf(1), { ...recordOf(2), addresses: [`${addressOf(2)}/p2p/${PEER}`, "/other"] }, recordOf(3)];
  const directory = {
    members,
    membership: membershipOf([1, 2, 3]),
    isMember: (peerId) => members.some((member) => member.peerId === peerId),
  };
  const peers = { request: mockFunction(async () => false) };
  const known = {
    roster: { isInvited: () => true, isPermanentLearner: () => false },
    registry: { list: () => [1, 2, 3].map(recordOf) },
  };
  const standings = new MemberStandings({ nodeId: 1, ...known, transport, directory, peers, clock });
  standings.start();
  const standing = (closingSinceMs = clock.nowMs()) => standings.current(closingSinceMs).get(2);
  const events = {
    closes: () => standings.noteClosing(PEER),
    disconnects: () => transport.close(PEER),
    connects: () => transport.open(PEER),
  };
  return { clock, transport, directory, members, peers, standings, standing, events };
}

test.each([
  [[], "staying"],
  [["closes"], "closing"],
  [["closes", "disconnects"], "left"],
  [["disconnects", "closes"], "left"],
  [["disconnects"], "unheard"],
  [["disconnects", "connects"], "staying"],
  // A member that connects again may be a new process.
  [["closes", "disconnects", "connects"], "staying"],
  [["closes", "connects"], "staying"],
  [["closes", "disconnects", "connects", "disconnects"], "unheard"],
  [["closes", "disconnects", "connects", "closes"], "closing"],
])(
  "a member's standing follows its own events, and does not affect other members (events: %j)",
  (history, expected) => {
    const { standings, events, clock } = setUp();
    for (const name of history) events[name]();
    expect(Object.fromEntries(standings.current(clock.nowMs()))).toEqual({ 2: expected, 3: "staying" });
  },
);

test("what is known of a member outlasts the connections of the others", () => {
  const { transport, events, standing } = setUp();
  events.closes();
  transport.close("peer-3");
  transport.open("peer-3");
  expect(standing()).toBe("closing");
});

test("a member that has never been connected is gone, and is not dialled", async () => {
  const { transport, standings, standing } = setUp();
  transport.connectedPeers = [];
  await standings.exchange();
  expect([standing(), transport.probe.mock.calls]).toEqual(["gone", []]);
});

test("a silent member is gone only if it was lost long before this node began to close", async () => {
  const { clock, events, standing } = setUp();
  const lostAtMs = clock.nowMs();
  events.disconnects();
  await clock.advance(2 * limits.copyGoneMs);
  expect([-1, 0].map((offsetMs) => standing(lostAtMs + limits.copyGoneMs + offsetMs))).toEqual(["unheard", "gone"]);
});

test.each([
  ["all its ports are closed", [refused, refused], "gone"],
  ["another node answers at its address", [refused, async () => "peer-9"], "gone"],
  ["one address is silent", [refused, silent], "unheard"],
  ["it answers at one address", [async () => PEER, refused], "unheard"],
])("after the time of a restart, a lost member of which %s is %s", async (_name, probes, expected) => {
  const { clock, transport, standings, events, standing } = setUp();
  for (const probe of probes) transport.probe.mockImplementationOnce(probe);
  const closingSinceMs = clock.nowMs();
  events.disconnects();
  await standings.exchange();
  const options = { deadlineMs: limits.observationStepMs };
  expect(transport.probe.mock.calls).toEqual([addressOf(2), "/other"].map((address) => [address, options]));
  await clock.advance(limits.voterAwayMs - 1);
  expect(standing(closingSinceMs)).toBe("unheard");
  await clock.advance(1);
  expect(standing(closingSinceMs)).toBe(expected);
});

test("a member that has left in order is not dialled", async () => {
  const { transport, standings, events } = setUp();
  events.closes();
  events.disconnects();
  await standings.exchange();
  expect(transport.probe).not.toHaveBeenCalled();
});

test.each([
  ["closes too", async () => true, "closing"],
  ["stays", async () => false, "staying"],
  [
    "rejects the request",
    () => Promise.reject(new AspenError("invalid_request", "not a message of this protocol")),
    "staying",
  ],
])("each connected member is told of the closing, and one that %s counts as %s", async (_name, response, expected) => {
  const { peers, standings, standing } = setUp();
  peers.request.mockImplementation(response);
  await standings.exchange();
  expect(peers.request.mock.calls).toEqual([PEER, "peer-3"].map((peerId) => [peerId, { kind: "announceClosing" }]));
  expect(standing()).toBe(expected);
});

test("a bug in a request is not taken for a response", async () => {
  const { peers, standings } = setUp();
  peers.request.mockRejectedValueOnce(new TypeError("a bug"));
  await expect(standings.exchange()).rejects.toThrow(TypeError);
});

test("a slow member delays an exchange only briefly, and is not asked again before it has responded", async () => {
  const { clock, peers, standings } = setUp();
  peers.request.mockReturnValueOnce(new Promise(() => {}));
  const exchange = observe(standings.exchange());
  await clock.advance(limits.farewellMs - 1);
  expect(exchange.outcome).toBe("pending");
  await clock.advance(1);
  expect(exchange.outcome).toBeUndefined();
  void standings.exchange();
  expect(peers.request.mock.calls.map(([peerId]) => peerId)).toEqual([PEER, "peer-3", "peer-3"]);
});

test("an exchange does not wait for a dial", async () => {
  const { clock, transport, standings, events } = setUp();
  transport.probe.mockReturnValue(new Promise(() => {}));
  events.disconnects();
  const exchange = observe(standings.exchange());
  await clock.advance(0);
  expect(exchange.outcome).toBeUndefined();
});

test("a member counts as just lost for the time of a restart, and a client never does", async () => {
  const { clock, transport, standings, events } = setUp();
  transport.close("client");
  standings.noteClosing("peer-3");
  expect(standings.hasJustLostMember).toBe(false);
  events.disconnects();
  await clock.advance(limits.voterAwayMs - 1);
  expect(standings.hasJustLostMember).toBe(true);
  await clock.advance(1);
  expect(standings.hasJustLostMember).toBe(false);
});

test("what a peer said while it was no member, or before it was removed, does not count when it joins", () => {
  const { clock, transport, members, standings, events, standing } = setUp();
  events.closes();
  const removed = members.splice(1, 1);
  transport.close("peer-3");
  events.closes();
  members.push(...removed);
  expect([standing(), standings.current(clock.nowMs()).get(3)]).toEqual(["staying", "unheard"]);
});

test("stop ends the subscription to the transport", () => {
  const { transport, standings } = setUp();
  standings.stop();
  expect(transport.listeners.size).toBe(0);
});

test.each([
  [["disconnects"], "unheard"],
  [["closes", "disconnects"], undefined],
])("a forgotten instance that %j, and answers a dial only after 2 s, counts as %s", async (history, expected) => {
  const { clock, transport, directory, members, standings, standing, events } = setUp();
  for (const name of history) events[name]();
  members.splice(1, 1);
  directory.membership = membershipOf([1, 3]);
  transport.close("peer-3");
  transport.probe.mockImplementation((_address, { deadlineMs }) =>
    deadlineMs < 2_000 ? silent() : Promise.resolve(PEER),
  );
  await clock.advance(2 * limits.copyGoneMs);
  await standings.findForgotten(limits.voterAwayMs);
  expect(standing()).toBe(expected);
});
