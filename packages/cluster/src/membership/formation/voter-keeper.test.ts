import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { membershipOf, peerOf, recordOf } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { timing } from "./timing.ts";
import { VoterKeeper } from "./voter-keeper.ts";

const CONFIG = { electionMsMax: 1_000, tickMs: 50 };
const REFUSAL = new AspenError("unavailable", "it lacks content");

/** Node 1 leads. All members are recorded instances that have just responded, until the test changes `peers`. */
function setUp(voters, learners = [], config = CONFIG) {
  const clock = createVirtualClock({ startMs: 100_000 });
  const changes = [];
  const peers = [2, 3, 4, 5].map((nodeId) => ({ nodeId, flow: "replicate", lastContactMs: 0 }));
  const view = {
    membership: { membership: membershipOf(voters, learners), logId: { index: 5 } },
    committed: 5,
    leading: { peers },
  };
  const roster = {
    isPermanentLearner: () => false,
    value: { members: [...voters, ...learners], invited: [] },
    has: (nodeId) => roster.value.members.includes(nodeId) || roster.isInvited(nodeId),
    isInvited: (nodeId) => roster.value.invited.includes(nodeId),
    update: async (change) => void (roster.value = change(roster.value)),
    invite: mockFunction(
      async (nodeId: number) => void (changes.push(`invite ${nodeId}`), roster.value.invited.push(nodeId)),
    ),
  };
  const apply = (text, nextVoters, nodeIds = view.membership.membership.nodes.map(({ nodeId }) => nodeId)) => {
    changes.push(text);
    view.membership.membership = membershipOf(
      nextVoters,
      nodeIds.filter((nodeId) => !nextVoters.includes(nodeId)),
    );
  };
  const now = () => view.membership.membership;
  const controller = {
    addLearner: mockFunction(async ({ nodeId }: { nodeId: number }) =>
      apply(`add ${nodeId}`, now().voters, [...now().learners, nodeId]),
    ),
    promoteLearner: mockFunction(async (nodeId: number) => apply(`promote ${nodeId}`, [...now().voters, nodeId])),
    removeNode: async (nodeId) => apply(`remove ${nodeId}`, now().voters, []),
    setVotersWithoutContent: async (next) => apply(`voters ${next.join(" ")} at once`, next),
    changeMembership: mockFunction(async (next, { retainRemovedAsLearners: isKept }) =>
      apply(`voters ${next.join(" ")}${isKept ? "" : " only"}`, next, isKept ? undefined : []),
    ),
  };
  const transport = { connectedPeers: [2, 3, 4, 5].map(peerOf) };
  const parts = {
    roster,
    controller,
    transport,
    registry: { absencesMs: () => new Map() },
    state: { freshen: mockFunction(async () => {}) },
    foundingId: { ensure: mockFunction(async () => {}) },
  };
  const term = { isOver: false, setPoll: (delayMs, poll) => clock.setTimer(delayMs, poll) };
  const raft = { view, metrics: () => ({ peers }) };
  const keeper = new VoterKeeper({ ...parts, nodeId: 1, raft, config, clock, logger: SILENT_LOGGER }, term);
  /** Resolves with "agreed" or the reason to wait, after the leader has acted on the announcement. */
  const announce = async (nodeId, phase = "complete", fields = {}) => {
    await clock.advance(0);
    const verdict = await keeper.receive({ node: recordOf(nodeId), phase, unlisted: [], isNew: false, ...fields });
    await clock.advance(0);
    return verdict.reason ?? verdict.kind;
  };
  return { ...parts, clock, view, term, changes, announce, peer: (nodeId) => peers[nodeId - 2] };
}

test.each([
  ["an empty instance", "empty", []],
  ["an invited instance with a log", "complete", [4]],
])("%s is invited, then added, and not ready before it is recorded", async (_name, phase, invited) => {
  const { roster, changes, announce } = setUp([1, 2, 3]);
  roster.value.invited = [...invited];
  expect([await announce(4, phase), changes]).toEqual(["this node is catching up", ["invite 4", "add 4"]]);
  expect([await announce(4, "fetching"), await announce(4, "fetching")]).toEqual([
    "the leader records this instance",
    "agreed",
  ]);
  expect(roster.value).toEqual({ members: [1, 2, 3, 4], invited: [] });
});

test.each([
  ["a log that was not invited", recordOf(4)],
  ["a log under a member's id, and another peer id", { ...recordOf(3), peerId: "other" }],
])("a node with %s is not added, because it may be of another cluster", async (_name, node) => {
  const { changes, announce } = setUp([1, 2, 3]);
  await expect(announce(4, "complete", { node })).rejects.toMatchObject({
    code: "forbidden",
    details: { isMember: false },
  });
  expect(changes).toEqual([]);
});

test("the leader decides about a stranger on its current state, and adds it only once the invitation is stored", async () => {
  const { state, roster, view, changes, announce } = setUp([1, 2, 3]);
  roster.invite.mockRejectedValueOnce(REFUSAL);
  await expect(announce(4, "empty")).rejects.toBe(REFUSAL);
  state.freshen.mockImplementation(async () => {
    await Promise.resolve();
    view.membership.membership = membershipOf([1, 2, 3], [4]);
  });
  expect([await announce(4), changes]).toEqual(["this node is catching up", []]);
  expect(state.freshen).toHaveBeenLastCalledWith("linearizable");
});

test("a node that closes is neither added nor kept waiting for the roster", async () => {
  const { roster, changes, announce } = setUp([1, 2, 3], [5]);
  roster.value.members = [1, 2, 3];
  expect([await announce(4, "leaving"), await announce(5, "leaving"), changes]).toEqual(["agreed", "agreed", []]);
});

test("the roster has the members that have announced themselves, and the first announcement makes the founding id", async () => {
  const { clock, roster, foundingId, announce } = setUp([1, 2, 3]);
  await clock.advance(limits.promotionPollMs);
  roster.value = { members: [2, 9], invited: [8] };
  expect(foundingId.ensure).not.toHaveBeenCalled();
  expect(await announce(3)).toBe("the leader records this instance");
  expect([roster.value, foundingId.ensure.mock.calls.length]).toEqual([{ members: [2, 3], invited: [8] }, 1]);
});

test("MF3: a voter that closes hands its vote over, and gets it back once", async () => {
  const { clock, changes, announce } = setUp([1, 2, 3], [4]);
  await announce(4);
  expect(await announce(3, "leaving")).toBe("another instance takes over the vote");
  expect([await announce(3, "leaving"), changes]).toEqual(["agreed", ["voters 1 2 4"]]);
  expect(await announce(3)).toBe("this instance is about to become a voter");
  await clock.advance(4 * limits.promotionPollMs);
  expect(changes).toEqual(["voters 1 2 4", "voters 1 2 3"]);
});

test("MF8: of two voters that close, the leader lets only the first go, until that one is back", async () => {
  const { clock, announce } = setUp([1, 2, 3]);
  await clock.advance(timing.rollCallMs);
  const askTwice = async (nodeId) => {
    expect(await announce(nodeId, "leaving")).toMatch(/no majority/);
    await clock.advance(CONFIG.tickMs);
    return announce(nodeId, "leaving");
  };
  await announce(2);
  await clock.advance(CONFIG.tickMs);
  expect([await askTwice(2), await askTwice(3)]).toEqual(["agreed", expect.stringMatching(/no majority/)]);
  expect([await announce(2, "leaving"), await announce(2), await announce(3, "leaving")]).toEqual([
    "agreed",
    "agreed",
    "agreed",
  ]);
});

test("MF8: a new leader assumes for a while that its predecessor has let the silent instances go", async () => {
  const { clock, announce } = setUp([1, 2, 3]);
  await announce(1);
  await announce(2, "leaving");
  await clock.advance(timing.rollCallMs - 1);
  expect(await announce(2, "leaving")).toMatch(/no majority/);
  await clock.advance(1);
  expect(await announce(2, "leaving")).toBe("agreed");
});

test.each([
  ["answers", {}, true],
  ["has just answered in time", { lastContactMs: CONFIG.electionMsMax - CONFIG.tickMs - 1 }, true],
  ["has missed an election timeout", { lastContactMs: CONFIG.electionMsMax - CONFIG.tickMs }, false],
  ["gets a snapshot", { flow: "snapshot" }, false],
  ["is not connected", { isConnected: false }, false],
])(
  "a free vote goes only to an instance that is connected and follows the leader: it %s",
  async (_name, fields, isPromoted) => {
    const { transport, peer, changes, announce } = setUp([1, 2], [3]);
    Object.assign(peer(3), fields);
    if (fields.isConnected === false) transport.connectedPeers = ["peer-2"];
    await announce(3);
    expect(changes).toEqual(isPromoted ? ["promote 3"] : []);
  },
);

test.each([
  [{ lastContactMs: limits.voterAwayMs - CONFIG.tickMs - 1 }, 1_000, []],
  [{ lastContactMs: limits.voterAwayMs - CONFIG.tickMs }, 1_000, ["voters 1 2 4"]],
  [{ lastContactMs: 8_900 }, 3_000, []],
  [{ lastContactMs: 9_000 }, 3_000, ["voters 1 2 4"]],
  [{ lastContactMs: undefined }, 1_000, ["voters 1 2 4"]],
  [{ flow: "lost" }, 1_000, ["voters 1 2 4"]],
])(
  "MF3: a voter loses its vote to a spare instance only after it has been silent for long enough (row %#)",
  async (fields, electionMsMax, expected) => {
    const { clock, peer, changes, announce } = setUp([1, 2, 3], [4], { ...CONFIG, electionMsMax });
    await announce(4);
    Object.assign(peer(3), fields);
    await clock.advance(limits.promotionPollMs);
    expect(changes).toEqual(expected);
  },
);

test("a member that the leader removes is invited first, so that it may return", async () => {
  const gone = setUp([1, 2, 3], [4]);
  gone.peer(4).lastContactMs = limits.copyGoneMs;
  await gone.clock.advance(limits.promotionPollMs);
  const replaced = setUp([1, 2, 3], [4]);
  replaced.peer(3).lastContactMs = CONFIG.electionMsMax;
  await replaced.announce(4, "complete", { isNew: true, unlisted: [3] });
  expect([gone.changes, replaced.changes]).toEqual([
    ["invite 4", "remove 4"],
    ["invite 3", "voters 1 2 4 only"],
  ]);
});

test("MF9: a vote that the majority needs moves without a wait for content", async () => {
  const { changes, announce } = setUp([1, 2, 3], [4]);
  await announce(4, "fetching");
  for (const nodeId of [2, 3]) await announce(nodeId, "leaving");
  expect(changes).toEqual(["voters 1 3 4 at once"]);
});

test.each([
  ["is not committed", (view) => (view.committed = 4)],
  ["is half done", (view) => (view.membership.membership.outgoingVoters = [1])],
])("while a change %s, the leader begins no other, and lets no node go", async (_name, change) => {
  const { view, changes, announce } = setUp([1, 2], [3]);
  change(view);
  const responses = [await announce(3), await announce(3, "leaving")];
  expect([responses, changes]).toEqual([responses.map(() => "the members are being changed"), []]);
});

test("a change holds up the instance that it promotes and the voters that close, but no other", async () => {
  const { controller, announce } = setUp([1, 2], [3, 4]);
  controller.promoteLearner.mockReturnValue(new Promise(() => {}));
  await announce(3);
  const responses = [
    await announce(3, "fetching"),
    await announce(2, "leaving"),
    await announce(4, "leaving"),
    await announce(1),
  ];
  expect(responses).toEqual(["the members are being changed", "the members are being changed", "agreed", "agreed"]);
  await announce(4);
  expect(controller.promoteLearner).toHaveBeenCalledTimes(1);
});

test("after a failed change the leader pauses, says why, and tries another instance", async () => {
  const { clock, controller, changes, announce } = setUp([1, 2], [3, 4]);
  controller.promoteLearner.mockRejectedValueOnce(REFUSAL);
  await announce(3);
  await clock.advance(limits.formationPeriodMs - 1);
  expect([await announce(4), await announce(2), changes]).toEqual([
    expect.stringMatching(/: it lacks content$/),
    "agreed",
    [],
  ]);
  await clock.advance(1);
  await announce(4);
  expect([changes, await announce(3)]).toEqual([["promote 4"], expect.not.stringContaining("lacks")]);
});

test("a node whose term is over changes nothing", async () => {
  const { term, changes, announce } = setUp([1, 2], [3]);
  term.isOver = true;
  await announce(3);
  expect(changes).toEqual([]);
});

test.each([
  [3 * limits.announcementPeriodMs - limits.promotionPollMs, ["voters 1 2 4"]],
  [3 * limits.announcementPeriodMs, []],
])(
  "a spare instance replaces a lost voter only if it has announced itself within three periods (%i ms ago)",
  async (ageMs, expected) => {
    const { clock, peer, changes, announce } = setUp([1, 2, 3], [4]);
    await announce(4);
    await clock.advance(ageMs);
    peer(3).flow = "lost";
    await clock.advance(limits.promotionPollMs);
    expect(changes).toEqual(expected);
  },
);

test("MF3: a vote that has gone back to its owner stays there", async () => {
  const { clock, view, changes, announce } = setUp([1, 2, 3], [4]);
  for (const [nodeId, phase] of [[4], [3, "leaving"], [3]]) await announce(nodeId, phase);
  // An operator moves the vote again.
  view.membership.membership = membershipOf([1, 2, 4], [3]);
  await clock.advance(2 * limits.promotionPollMs);
  expect(changes).toEqual(["voters 1 2 4", "voters 1 2 3"]);
});

test("a leader that lowers the number of voters keeps its own vote", async () => {
  const { clock, changes, announce } = setUp([2, 3, 1]);
  for (const nodeId of [1, 2, 3]) await announce(nodeId, "complete", { voters: 1 });
  await clock.advance(2 * limits.promotionPollMs);
  expect(changes).toEqual(["voters 2 1", "voters 1"]);
});

test.each([
  ["roster", "update", [], {}, "complete"],
  ["foundingId", "ensure", [], {}, "complete"],
  ["roster", "invite", [], { 5: { flow: "lost" } }, "fetching"],
  ["controller", "removeNode", ["invite 5"], { 5: { flow: "lost" } }, "fetching"],
  ["controller", "changeMembership", [], {}, "complete"],
  ["controller", "setVotersWithoutContent", [], { 3: { flow: "lost" } }, "fetching"],
])("while %s.%s is under way, the leader begins nothing else", async (part, method, expected, peers, phase) => {
  const scene = setUp([1, 2, 3], [4, 5]);
  await scene.announce(4, phase);
  const step = mockFunction(() => new Promise(() => {}));
  scene[part][method] = step;
  for (const [nodeId, fields] of Object.entries(peers)) Object.assign(scene.peer(nodeId), fields);
  await scene.announce(2, "leaving");
  await scene.clock.advance(3 * limits.promotionPollMs);
  expect([step.mock.calls.length, scene.changes]).toEqual([1, expected]);
});

test("an instance hears why it could not be added", async () => {
  const { controller, announce } = setUp([1, 2, 3]);
  controller.addLearner.mockRejectedValue(REFUSAL);
  await expect(announce(4, "empty")).rejects.toBe(REFUSAL);
});

test("a change that has succeeded leaves neither its hold nor an earlier failure behind", async () => {
  const { clock, controller, announce } = setUp([1], [2]);
  controller.promoteLearner.mockRejectedValueOnce(REFUSAL);
  await announce(2);
  await clock.advance(limits.promotionPollMs);
  expect([await announce(2), await announce(2, "leaving")]).toEqual(["agreed", expect.stringMatching(/has come$/)]);
});
