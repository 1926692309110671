/** The steps of `ClusterFormation` on one node, whose view and leader the test controls. */
import { limits as apiLimits } from "@aspenjs/kv";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { down, empty, SELF, viewOf, withLog } from "../../../test/formation-views.ts";
import { membershipOf, observe, recordOf } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { ClusterFormation } from "./cluster-formation.ts";

const THREE = { membership: membershipOf([1, 2, 3]) };
const MEMBERS = [SELF, withLog(2), withLog(3)];
const AGREED = { kind: "agreed" };
const DOWN = new AspenError("unavailable", "down");

function setUp(reports, fields, config = {}) {
  const clock = createVirtualClock();
  const view = viewOf(reports, fields);
  const applied = Promise.withResolvers();
  const found = async (members) => {
    Object.assign(view, viewOf(reports, { membership: membershipOf(members.map(({ nodeId }) => nodeId)) }));
    return view;
  };
  const deps = {
    raft: { view: { leader: 2, hardState: { term: 0 } }, metrics: () => ({ role: "follower" }) },
    nextApply: { wait: mockFunction(() => new Promise(() => {})).mockReturnValueOnce(applied.promise) },
    survey: { isUrgent: false },
    calls: { announce: mockFunction(async () => AGREED) },
    controller: { init: mockFunction(found) },
    agreement: {},
    content: { fetch: mockFunction(async () => {}) },
    otherClusters: { askStrangers: mockFunction(async () => {}), watch: mockFunction() },
  };
  const formation = new ClusterFormation({ ...deps, view: () => ({ ...view }), config, clock, logger: SILENT_LOGGER });
  const reasons = [];
  const run = () => observe(formation.run((reason) => reasons.push(reason)));
  const phases = () => deps.calls.announce.mock.calls.map(([{ phase }]) => phase);
  return { ...deps, clock, view, applied, formation, reasons, run, phases };
}

test("a node without a list bootstraps a cluster at once, and asks and fetches nothing", async () => {
  const { clock, formation, controller, content, otherClusters, run, phases } = setUp([], {}, { voters: 1 });
  const [first, second] = [run(), run()];
  await clock.advance(0);
  expect([first.outcome, second.outcome, formation.isInstance, formation.warning]).toEqual([
    undefined,
    undefined,
    false,
    undefined,
  ]);
  expect(controller.init.mock.calls).toEqual([[[recordOf(1)], { signal: expect.any(AbortSignal) }, 1]]);
  for (const unused of [content.fetch, otherClusters.askStrangers, otherClusters.watch]) {
    expect(unused).not.toHaveBeenCalled();
  }
  expect(phases()).toEqual([]);
});

test("a lone node is ready as soon as its election is applied", async () => {
  const { clock, view, applied, run } = setUp([], { membership: membershipOf([1]), hasLeader: false });
  const start = run();
  await clock.advance(1);
  view.hasLeader = true;
  applied.resolve();
  await clock.advance(0);
  expect(start.outcome).toBeUndefined();
});

test.each([
  ["a node without a list", [], DOWN, DOWN],
  ["an instance", [SELF, empty(2)], DOWN, undefined],
  ["an instance with a bug", [SELF, empty(2)], new TypeError("a bug"), new TypeError("a bug")],
])(
  "a failed bootstrap is repeated only if other nodes may be the cause: %s",
  async (_name, reports, error, outcome) => {
    const { clock, controller, run } = setUp(reports);
    controller.init.mockRejectedValueOnce(error);
    const start = run();
    await clock.advance(limits.formationPeriodMs - 1);
    expect(controller.init).toHaveBeenCalledTimes(1);
    await clock.advance(100);
    expect(start.outcome).toEqual(outcome);
  },
);

test("a new instance searches, joins, fetches, and is ready when the leader agrees", async () => {
  const { clock, view, formation, survey, calls, content, otherClusters, reasons, run, phases } = setUp([
    SELF,
    down(2),
  ]);
  const fetched = Promise.withResolvers();
  content.fetch.mockReturnValue(fetched.promise);
  calls.announce.mockResolvedValue({ kind: "wait", reason: "not yet" });
  expect(formation.isInstance).toBe(false);
  const start = run();
  const next = async () => {
    await clock.advance(limits.formationPeriodMs);
    return [formation.state.kind, phases().at(-1), formation.isNew, survey.isUrgent];
  };
  expect(await next()).toEqual(["searching", undefined, true, true]);
  view.reports = MEMBERS;
  expect(await next()).toEqual(["joining", "empty", true, true]);
  Object.assign(view, THREE);
  expect(await next()).toEqual(["connecting", "fetching", true, true]);
  expect(content.fetch).not.toHaveBeenCalled();
  view.hasLeader = true;
  expect(await next()).toEqual(["fetching", "fetching", true, true]);
  fetched.resolve();
  expect(await next()).toEqual(["confirming", "complete", true, true]);
  expect([start.outcome, formation.isDependable(), otherClusters.watch.mock.calls.length]).toEqual([
    "pending",
    false,
    0,
  ]);
  calls.announce.mockResolvedValue(AGREED);
  expect(await next()).toEqual(["ready", "complete", false, false]);
  expect([start.outcome, formation.isDependable(), otherClusters.watch.mock.calls.length]).toEqual([
    undefined,
    true,
    1,
  ]);
  expect([reasons.length, reasons.at(-1)]).toEqual([4, "not yet"]);
});

test("a member that knows its leader from the first step on still fetches, and asks the leader", async () => {
  const { clock, content, run, phases } = setUp(MEMBERS, THREE);
  content.fetch.mockReturnValue(new Promise(() => {}));
  const start = run();
  await clock.advance(0);
  expect([start.outcome, content.fetch.mock.calls.length, phases()]).toEqual(["pending", 1, ["fetching"]]);
});

test("MF5: the leader's consent to an instance that was still fetching does not make it ready", async () => {
  const { clock, calls, run } = setUp(MEMBERS, THREE);
  calls.announce.mockImplementation(async ({ phase }) => {
    await sleep(clock, 10);
    return phase === "complete" ? { kind: "wait", reason: "a voter is missing" } : AGREED;
  });
  const start = run();
  await clock.advance(200);
  expect(start.outcome).toBe("pending");
});

test("MF7: an instance asks the strangers before it decides", async () => {
  const { clock, otherClusters, controller, run } = setUp([SELF, empty(2)]);
  otherClusters.askStrangers.mockReturnValue(new Promise(() => {}));
  run();
  await clock.advance(100);
  expect(controller.init).not.toHaveBeenCalled();
});

test.each([
  ["a member", THREE, undefined],
  ["a new instance", {}, "pending"],
])("only a node that had a log opens although it cannot fetch: %s", async (_name, fields, outcome) => {
  const { clock, view, content, formation, run } = setUp(MEMBERS, fields);
  content.fetch.mockRejectedValue(DOWN);
  const start = run();
  Object.assign(view, THREE, { hasLeader: true });
  await clock.advance(6_000);
  expect([start.outcome, formation.isDependable()]).toEqual([outcome, false]);
});

test.each([
  ["follower", true],
  ["learner", false],
])("a %s that an operator manages is dependable once it has its content: %s", async (role, isDependable) => {
  const { clock, raft, formation } = setUp(MEMBERS, THREE);
  raft.metrics = () => ({ role });
  expect(formation.isDependable()).toBe(false);
  await clock.advance(0);
  expect(formation.isDependable()).toBe(isDependable);
});

test("a rejected node says why at once, asks no leader, and fails after the others could meet it", async () => {
  const { clock, reasons, run, phases } = setUp(MEMBERS, { ...THREE, isRemoved: true });
  const start = run();
  await clock.advance(limits.refusalLingerMs - 1);
  expect([start.outcome, reasons, phases()]).toEqual(["pending", [expect.stringContaining("removed")], []]);
  await clock.advance(1);
  expect(start.outcome).toMatchObject({ code: "forbidden" });
});

test("a node that stops while the leader agrees does not become ready", async () => {
  const { clock, formation, calls, run } = setUp(MEMBERS, THREE);
  calls.announce.mockImplementation(async ({ phase }) => (phase === "complete" && formation.stop(), AGREED));
  const start = run();
  await clock.advance(100);
  expect([start.outcome.code, formation.state.kind]).toEqual(["shutting_down", "fetching"]);
});

test("MF1: a node that has voted in an election agrees to no bootstrap", () => {
  const { raft, agreement, run } = setUp([SELF, empty(0)]);
  run();
  const agree = () => agreement.list.agree(membershipOf([0, 1]), false);
  expect(agree).not.toThrow();
  raft.view.hardState.term = 1;
  expect(agree).toThrow(AspenError);
});

test.each([
  [{}, {}, undefined],
  [{ voters: 5 }, { isPromotingLearners: true }, 5],
  [{}, { isPromotingLearners: true }, apiLimits.peersMax],
])(
  "an announcement contains the configured number of voters, and the members that the list lacks (row %#)",
  async (fields, config, voters) => {
    const { formation, calls } = setUp([SELF, withLog(2)], { ...THREE, connectedPeers: [], ...fields }, config);
    formation.stop();
    await formation.announce();
    const announcement = {
      kind: "announceCopy",
      node: recordOf(1),
      phase: "leaving",
      voters,
      unlisted: [3],
      isNew: false,
    };
    expect(calls.announce.mock.calls).toEqual([[announcement]]);
  },
);

test.each([
  [[1, 2], [SELF, withLog(2)], {}, /^this cluster has two voters/],
  [[1, 2], MEMBERS, { voters: 2 }, /^this cluster has two voters/],
  [[1, 2], [SELF, withLog(2)], { voters: 3 }, /^this cluster has two voters/],
  [[1, 2], MEMBERS, {}, undefined],
  [[1, 2, 3], [SELF, withLog(2)], {}, undefined],
  [[1, 2, 3], MEMBERS, { own: { sourceFailures: ["no mDNS"] } }, /^no mDNS$/],
])(
  "a ready node warns of a cluster that will stay at two voters, and of failed discovery (row %#)",
  async (voters, reports, fields, warning) => {
    const { clock, formation, run } = setUp(reports, { membership: membershipOf(voters), ...fields });
    run();
    await clock.advance(100);
    expect([formation.state.kind, formation.warning]).toEqual(["ready", warning && expect.stringMatching(warning)]);
  },
);

test.each([
  ["nothing changes", () => {}, 2],
  ["another term begins", ({ raft }) => (raft.view.hardState.term = 7), 3],
  ["another node leads", ({ raft }) => (raft.view.leader = 3), 3],
  ["no leader is known", ({ raft }) => (raft.view.leader = undefined), 6],
  [
    "a new leader does not answer",
    ({ raft, calls }) => ((raft.view.leader = 3), calls.announce.mockResolvedValue({ kind: "failed", error: DOWN })),
    55,
  ],
  ["it stops", ({ formation }) => formation.stop(), 0],
])("a ready instance repeats its announcement, more often when it matters: %s", async (_name, change, count) => {
  const scene = setUp(MEMBERS, THREE);
  scene.run();
  await scene.clock.advance(100);
  scene.calls.announce.mockClear();
  change(scene);
  await scene.clock.advance(11_000);
  expect(scene.calls.announce).toHaveBeenCalledTimes(count);
});

test("a bootstrap that has failed is reported with its reason", async () => {
  const { clock, controller, reasons, run } = setUp([SELF, empty(2)]);
  controller.init.mockRejectedValue(DOWN);
  run();
  await clock.advance(0);
  expect(reasons).toEqual(["the cluster is not founded yet: down"]);
});

test.each([
  ["a new instance keeps waiting for its content", {}, "pending"],
  ["a member opens without its content", THREE, undefined],
])("if a probe of readiness has started a fetch that always fails, %s", async (_name, fields, outcome) => {
  const { clock, view, formation, content, run } = setUp(MEMBERS, fields);
  content.fetch.mockRejectedValue(DOWN);
  const start = run();
  expect(formation.isDependable()).toBe(false);
  Object.assign(view, THREE, { hasLeader: true });
  await clock.advance(12 * limits.blobKeepMs);
  expect([start.outcome, formation.isDependable()]).toEqual([outcome, false]);
});
