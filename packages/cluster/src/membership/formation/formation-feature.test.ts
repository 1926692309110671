import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { addressOf, createConnections, membershipOf, observe, recordOf } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { formationFeature } from "./formation-feature.ts";

const THREE = membershipOf([1, 2, 3]);
const DOWN = new AspenError("unavailable", "down");
const CLONE = new AspenError("conflict", "a clone", { details: { isOwnAddress: false } });

/** Node 1, which no probe leads anywhere. Without a membership its log is empty. */
function setUp(membership, parts = {}) {
  const clock = createVirtualClock({ startMs: 100_000 });
  const identity = { nodeId: 1, peerId: "peer-1", clusterId: "ours" };
  const probe = mockFunction(() => Promise.reject(DOWN));
  const node = {
    nodeId: 1,
    identity,
    identityStore: { identity },
    state: { machine: { get: () => undefined } },
    roster: { value: { invited: [] }, isPermanentLearner: () => false },
    config: {},
    raft: {
      view: {
        role: "follower",
        last: { index: membership ? 1 : 0 },
        membership: { membership },
        hardState: { term: 0 },
      },
    },
    transport: Object.assign(createConnections(), { localPeerId: "peer-1", addresses: ["/own"], probe }),
    directory: {
      withLatestAddresses: (given) => given,
      isMember: () => true,
      isAdmitted: () => false,
      noteDescribed: mockFunction(),
    },
    peers: { describe: async ({ peerId }) => ({ ...recordOf(2), peerId, isInitialized: true }) },
    releases: { check: async () => {}, assertNotRefused() {} },
    nextApply: { wait: () => undefined, noteApplied: mockFunction() },
    clock,
    logger: SILENT_LOGGER,
    ...parts,
  };
  const uses = {
    registry: {
      absencesMs: () => new Map(),
      list: mockFunction(() => []),
      storedOwnAddresses: () => ["/moved/p2p/peer-1"],
    },
    controller: { addLearner: mockFunction(async () => "added"), init: mockFunction(() => Promise.reject(DOWN)) },
    agreement: { agree: mockFunction(async () => undefined) },
    standings: {},
    observer: { silentPeers: [] },
  };
  const feature = formationFeature(node, uses);
  return { ...node, ...uses, feature, handlers: feature.peerHandlers };
}

const refused = (code) => ({ kind: "refused", code });
const ACCEPTED = { kind: "accepted" };

test.each([
  { name: "a bootstrap", response: ACCEPTED, isAsked: true },
  { name: "a second bootstrap", refusal: "no", response: refused("already_initialized"), isAsked: true },
  { name: "a bootstrap when it has a log", own: THREE, response: refused("already_initialized") },
  { name: "a bootstrap of another cluster", clusterId: "theirs", response: refused("forbidden") },
  { name: "a bootstrap without it", membership: membershipOf([2, 3]), response: refused("invalid_request") },
  {
    name: "a bootstrap with another peer under its id",
    membership: { ...THREE, nodes: [{ nodeId: 1, peerId: "x" }] },
    response: refused("invalid_request"),
  },
  { name: "becoming a learner", own: THREE, membership: membershipOf([2], [1]), response: ACCEPTED },
  {
    name: "becoming a learner of another cluster",
    clusterId: "theirs",
    membership: membershipOf([2], [1]),
    response: refused("forbidden"),
  },
])(
  "MF1: a node's response to $name",
  async ({ own, clusterId = "ours", membership = THREE, refusal, response, isAsked }) => {
    const { handlers, agreement } = setUp(own);
    agreement.agree.mockResolvedValue(refusal);
    expect(await handlers.prepareInit({ clusterId, membership }, { peerId: "peer-2" })).toMatchObject(response);
    expect(agreement.agree.mock.calls).toEqual(isAsked ? [[membership]] : []);
  },
);

test.each([
  [undefined, undefined],
  [THREE, 2],
])("a node tells others whether it has a log and a leader (row %#)", (membership, leader) => {
  const { handlers, raft } = setUp(membership);
  raft.view.leader = leader;
  const node = { nodeId: 1, peerId: "peer-1", addresses: ["/own"] };
  expect(handlers.describe()).toEqual({ ...node, clusterId: "ours", isInitialized: membership !== undefined });
  expect(handlers.describeFounding()).toEqual({ node, foundingId: undefined, hasLeader: leader !== undefined });
});

test.each([
  [{ members: ["/app"] }, true],
  [{ members: ["/app", "/more"] }, false],
  [{}, false],
  [undefined, false],
])(
  "MF1: a node confirms hasOnlyName only if its list consists of exactly that name (discovery: %j)",
  (discovery, hasOnlyName) => {
    expect(setUp(undefined, { discovery }).handlers.hasOnlyName({ addresses: ["/app"] })).toBe(hasOnlyName);
  },
);

test("a leader adds a learner that asks, and answers instances once its duties have begun", async () => {
  const { feature, handlers, raft, controller } = setUp(THREE);
  Object.assign(raft.view, { role: "leader", committed: 0, membership: { membership: THREE, logId: { index: 1 } } });
  const [message, sender] = [{ node: recordOf(4), phase: "leaving" }, { peerId: "peer-4" }];
  expect([await handlers.joinAsLearner(message, sender), controller.addLearner.mock.calls]).toEqual([
    "added",
    [[recordOf(4)]],
  ]);
  await expect(handlers.announceCopy(message, sender)).rejects.toMatchObject({ code: "unavailable" });
  feature.leaderDuty({ isOver: false, setPoll() {} });
  expect(await handlers.announceCopy(message, sender)).toBeUndefined();
});

const SEARCH = { knownPeers: { search: { foundingNodeCount: 3 }, discovered: [] } };

test.each([
  ["is empty", undefined, { discovery: { members: ["/listed"] } }, []],
  ["ran alone", membershipOf([1]), SEARCH, []],
  ["ran alone, and has a list", membershipOf([1]), { discovery: { members: ["/listed"] } }, ["/listed"]],
  ["is a member", membershipOf([2, 1]), {}, [addressOf(1)]],
  ["is a member without a search", THREE, { knownPeers: {} }, [addressOf(1)]],
  ["is a member that searches", membershipOf([1, 2]), SEARCH, [addressOf(1), "/moved"]],
  ["is not in its own log yet", membershipOf([2, 3]), {}, []],
])("a node that %s looks for its clone before it starts", async (_name, membership, parts, addresses) => {
  const { clock, feature, transport } = setUp(membership, parts);
  await clock.settle(feature.cloneCheck.start());
  expect(transport.probe.mock.calls.map(([address]) => address)).toEqual(addresses);
  transport.probe.mockRejectedValue(CLONE);
  const code = await clock.settle(feature.cloneCheck.start()).catch((error) => error.code);
  expect(code).toBe(addresses.length > 0 ? "conflict" : undefined);
});

test.each([
  [
    [
      { nodeId: 1, status: "active" },
      { nodeId: 2, status: "removed" },
    ],
    2,
    "ready",
  ],
  [
    [
      { nodeId: 2, status: "active" },
      { nodeId: 1, status: "removed" },
    ],
    2,
    "refused",
  ],
  [[], undefined, "connecting"],
])(
  "a member becomes ready only if it has a leader and the registry does not list it as removed (row %#)",
  async (entries, leader, kind) => {
    const { clock, feature, raft, registry } = setUp(THREE);
    registry.list.mockReturnValue(entries);
    raft.view.leader = leader;
    observe(feature.formation.run(() => {}));
    await clock.advance(0);
    expect(feature.formation.state.kind).toBe(kind);
  },
);

test("a connected voter that is silent counts as missing, and a recovery is advised only after the start", async () => {
  const { clock, feature, transport, observer } = setUp(THREE);
  feature.start();
  transport.open("peer-2");
  expect(feature.explain(DOWN)).toBe(DOWN);
  observer.silentPeers = ["peer-2"];
  await clock.advance(limits.memberSilenceMs - limits.pollMs);
  expect(feature.explain(DOWN).message).toMatch(/2 of 3 voters are missing.*answer$/);
  await clock.advance(limits.pollMs);
  expect(feature.explain(DOWN).message).toContain("aspen-node recover");
});

test("the nodes that the list leads to become known peers, until the feature stops", async () => {
  const knownPeers = { note: mockFunction() };
  const discovery = { members: ["/name", "/down"], resolve: async (name) => [`${name}/resolved`] };
  const { clock, feature, transport, directory, nextApply } = setUp(THREE, { discovery, knownPeers });
  transport.probe.mockResolvedValueOnce("peer-2");
  feature.start();
  await clock.advance(0);
  const known = { peerId: "peer-2", addresses: ["/name/resolved/p2p/peer-2"], source: "static", expiresAtMs: Infinity };
  expect([knownPeers.note.mock.calls, directory.noteDescribed.mock.calls]).toMatchObject([[[known]], [[recordOf(2)]]]);
  feature.onApplied();
  feature.stop();
  await expect(feature.formation.run(() => {})).rejects.toMatchObject({ code: "shutting_down" });
  expect([clock.pendingTimers, nextApply.noteApplied.mock.calls.length]).toEqual([0, 1]);
});

test.each([
  [{ search: { foundingNodeCount: 1 }, discovered: [] }, "bootstrapping"],
  [{ search: { foundingNodeCount: 1 }, discovered: [], bootstrapBlockingReason: "a cluster exists" }, "searching"],
  [{ search: { foundingNodeCount: 1 }, discovered: [recordOf(2)] }, "searching"],
  [{ search: { foundingNodeCount: 2 }, discovered: [] }, "searching"],
])("MF10: an empty node with the discovery %j searches first, and is then %s", async (knownPeers, kind) => {
  const { clock, feature } = setUp(undefined, { knownPeers });
  feature.start();
  observe(feature.formation.run(() => {}));
  await clock.advance(2_000);
  expect(feature.formation.state.kind).toBe("searching");
  await clock.advance(2_000);
  expect(feature.formation.state.kind).toBe(kind);
});
