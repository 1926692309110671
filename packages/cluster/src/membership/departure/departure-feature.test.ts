import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { createConnections, membershipOf, observe } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { timing } from "../formation/timing.ts";
import { departureFeature } from "./departure-feature.ts";

const LAST_MS = limits.departureMs - timing.censusMs;
const AGREED = { kind: "agreed" };
const WAIT = { kind: "wait", reason: "not yet" };
const never = () => new Promise(() => {});

/** Node 1 is a ready instance with content, and one of three voters. `others` has the standings of the nodes from 2 on. */
function setUp(others = "staying staying") {
  const clock = createVirtualClock({ startMs: 50_000 });
  const steps = [];
  const step = (name, result) => mockFunction(() => (steps.push(name), result));
  const current = new Map(others.split(" ").map((standing, index) => [index + 2, standing]));
  const view = { role: "follower", leader: 2, hardState: { term: 4 } };
  const raft = { view, transferLeadership: step("transfer", Promise.resolve(2)) };
  const uses = {
    formation: {
      isInstance: true,
      isNew: false,
      state: { kind: "ready" },
      stop: step("stop formation"),
      announce: step("ask", Promise.resolve(AGREED)),
    },
    content: {
      isShared: true,
      handOver: step("copy", Promise.resolve()),
      sendDocuments: step("send documents", Promise.resolve()),
      census: mockFunction(async () => ({ loneKeys: [], areDocumentsSent: true })),
    },
    standings: {
      current: mockFunction(() => current),
      exchange: step("tell", Promise.resolve()),
      start: mockFunction(),
      findForgotten: async () => {},
      stop: step("stop standings"),
      noteClosing: mockFunction(),
    },
    warnings: { emit: mockFunction() },
    registry: { leave: step("leave", Promise.resolve()) },
  };
  const transport = createConnections("peer-2", "peer-3");
  const directory = { membership: membershipOf([1, 2, 3]) };
  const feature = departureFeature(
    { nodeId: 1, raft, transport, directory, config: {}, clock, logger: SILENT_LOGGER },
    uses,
  );
  const reasons = [];
  const elapsedMs = () => clock.nowMs() - 50_000;
  /** Resolves with the time that the departure has taken. */
  const depart = () => clock.settle(feature.depart((reason) => reasons.push(reason)).then(elapsedMs), 30_000);
  const warnings = () => uses.warnings.emit.mock.calls.map(([{ code, message }]) => `${code} ${message}`);
  return { ...uses, clock, raft, feature, current, steps, reasons, elapsedMs, depart, warnings };
}

test("MF6: a leader tells the members, passes the leadership on, gets consent, copies, and asks once more", async () => {
  const { clock, raft, feature, steps, warnings, standings } = setUp();
  raft.view.role = "leader";
  feature.start();
  await clock.settle(feature.stop("closed"));
  const expected = ["stop formation", "tell", "transfer", "ask", "copy", "tell", "ask", "leave", "stop standings"];
  expect([steps, warnings(), standings.start.mock.calls.length]).toEqual([expected, [], 1]);
  expect(standings.current).toHaveBeenLastCalledWith(50_000);
});

test.each([
  ["tell", ({ standings }) => standings.exchange, "transfer"],
  ["transfer", ({ raft }) => raft.transferLeadership, "ask"],
  ["copy", ({ content }) => content.handOver, "leave"],
  ["leave", ({ registry }) => registry.leave, "stop standings"],
])("the step %s ends before the next one begins", async (_name, stepOf, next) => {
  const scene = setUp();
  scene.raft.view.role = "leader";
  stepOf(scene).mockImplementation(never);
  void scene.feature.stop("closed");
  await scene.clock.advance(300);
  expect(scene.steps).not.toContain(next);
});

test("a node that has failed hands nothing over", async () => {
  const { feature, steps } = setUp();
  await feature.stop("failed");
  expect(steps).toEqual(["stop standings"]);
});

test("a node departs once, and tells a closing member whether it closes too", async () => {
  const { clock, feature, formation, standings, depart } = setUp();
  const ask = () => feature.peerHandlers.announceClosing({}, { peerId: "peer-2" });
  expect([ask(), standings.noteClosing.mock.calls]).toEqual([false, [["peer-2"]]]);
  await depart();
  await clock.settle(feature.stop("closed"));
  expect([ask(), formation.stop.mock.calls.length]).toEqual([true, 1]);
});

test.each([
  ["has not found a leader", { state: { kind: "connecting" } }, undefined, ["tell"]],
  ["has not begun to form", { state: undefined }, undefined, ["tell"]],
  ["has not begun to form, and knows a leader", { state: undefined, isNew: true }, 2, ["tell", "ask"]],
  ["was refused", { state: { kind: "refused" } }, 2, ["tell"]],
  ["is new, and knows a leader", { state: { kind: "fetching" }, isNew: true }, 2, ["tell", "ask"]],
  ["is ready, and has lost its leader", {}, undefined, ["tell", "ask", "copy", "tell", "ask"]],
  ["an operator manages", { isInstance: false, state: undefined }, undefined, ["tell", "copy", "tell"]],
  ["an operator manages, and that is new", { isInstance: false, isNew: true }, 2, []],
])("a node that %s takes only the steps that it needs", async (_name, fields, leader, expected) => {
  const { raft, formation, steps, depart } = setUp();
  Object.assign(formation, fields);
  raft.view.leader = leader;
  await depart();
  expect(steps.slice(1)).toEqual(expected);
});

test.each([
  ["has none", () => false, 0],
  [
    "cannot read its state",
    () => {
      throw new AspenError("corrupt", "damaged");
    },
    1,
  ],
])(
  "a closing node skips copying large values and documents only if it knows that it has none: it %s",
  async (_name, get, count) => {
    const { content, depart } = setUp();
    Object.defineProperty(content, "isShared", { get });
    await depart();
    expect(content.handOver).toHaveBeenCalledTimes(count);
  },
);

test("MF6: content is copied while the leader hesitates, and again after its consent", async () => {
  const { formation, content, elapsedMs, depart } = setUp("staying staying closing");
  const copiedAtMs = [];
  formation.announce.mockImplementation(async () => (elapsedMs() < 500 ? WAIT : AGREED));
  content.handOver.mockImplementation(async ({ staying }) => void copiedAtMs.push([elapsedMs(), staying()]));
  await depart();
  expect(copiedAtMs).toEqual([0, 500].map((atMs) => [atMs, [2, 3]]));
});

test("MF6: a copy that began before the consent does not count, even if it ends after it", async () => {
  const { clock, formation, content, elapsedMs, depart } = setUp();
  formation.announce.mockImplementation(async () => (elapsedMs() < 200 ? WAIT : AGREED));
  content.handOver.mockImplementation(() => sleep(clock, 450));
  expect([await depart(), content.handOver.mock.calls.length]).toEqual([900, 2]);
});

test("MF6: a node stays when the leader takes its consent back", async () => {
  const { formation, content, elapsedMs, depart } = setUp();
  formation.announce.mockImplementation(async () => (elapsedMs() < 700 ? WAIT : AGREED)).mockResolvedValueOnce(AGREED);
  expect([await depart(), content.handOver.mock.calls.length]).toEqual([700, 2]);
});

test("MF6: a copy that has failed is repeated after a pause", async () => {
  const { content, depart } = setUp();
  content.handOver.mockRejectedValueOnce(new AspenError("unavailable", "no member"));
  expect([await depart(), content.handOver.mock.calls.length]).toEqual([limits.formationPeriodMs, 2]);
});

test("a voter with a successor does not ask the leader during the deferral", async () => {
  const { depart, formation } = setUp("staying staying staying");
  expect([await depart(), formation.announce.mock.calls.length]).toEqual([timing.voteDeferralMs, 2]);
});

test("the application hears each reason for a long wait once", async () => {
  const { formation, elapsedMs, reasons, depart } = setUp();
  const reasonAt = (atMs) => (atMs < timing.voteDeferralMs ? "brief" : atMs < 1_300 ? "first" : "second");
  formation.announce.mockImplementation(async () =>
    elapsedMs() < 1_600 ? { ...WAIT, reason: reasonAt(elapsedMs()) } : AGREED,
  );
  await depart();
  expect(reasons.slice(0, 2)).toEqual(["first", "second"]);
  expect(new Set(reasons).size).toBe(reasons.length);
});

test("the time that the application has spent on its jobs counts towards handOverMs", async () => {
  const { clock, formation, feature, elapsedMs } = setUp();
  formation.announce.mockImplementation(never);
  const departing = feature.depart(() => {}, 10_000);
  expect(feature.handOverMsLeft()).toBe(limits.departureMs - 10_000);
  expect(await clock.settle(departing.then(elapsedMs), 30_000)).toBe(LAST_MS - 10_000);
});

test("a leader that never responds is asked again, and does not delay the node beyond its time", async () => {
  const { clock, formation, depart } = setUp();
  formation.announce.mockImplementation(never).mockImplementationOnce(() => sleep(clock, 500).then(() => WAIT));
  expect(await depart()).toBe(LAST_MS);
  expect(formation.announce.mock.calls.length).toBeGreaterThan(10);
});

test("when all members close, a node asks no leader, sends its documents, and waits for its farewell", async () => {
  const { clock, standings, content, steps, warnings, depart } = setUp("closing closing");
  standings.exchange.mockResolvedValueOnce().mockImplementationOnce(() => sleep(clock, 70));
  expect([await depart(), steps, warnings()]).toEqual([70, ["stop formation", "send documents"], []]);
  expect(content.sendDocuments).toHaveBeenCalledWith(timing.censusMs);
});

test("when all members close, a node without documents sends none", async () => {
  const { content, depart } = setUp("closing closing");
  content.isShared = false;
  await depart();
  expect(content.sendDocuments).not.toHaveBeenCalled();
});

test.each([
  [4, 1],
  [5, 2],
])(
  "a closing leader transfers the leadership again only if it leads a later term after its hand-over (term %i)",
  async (term, count) => {
    const { raft, content, depart } = setUp();
    raft.view.role = "leader";
    content.handOver.mockImplementation(async () => void (raft.view.hardState = { term }));
    await depart();
    expect(raft.transferLeadership).toHaveBeenCalledTimes(count);
  },
);

test.each([
  { name: "its vote", others: "gone gone", warning: /^ASPEN_HAND_OVER .*no majority.*a vote/ },
  { name: "a value", census: { loneKeys: ["film"], areDocumentsSent: true }, warning: /large values.*"film"/ },
  { name: "what cannot be checked", census: new AspenError("corrupt", "damaged"), warning: /not be checked/ },
  { name: "nothing" },
  { name: "a vote that an operator manages", others: "gone gone", fields: { isInstance: false } },
])("MF6: a failed hand-over warns exactly if the cluster needs the disk: $name", async (row) => {
  const { others = "staying staying closing", census, fields, warning } = row;
  const { clock, formation, content, feature, warnings } = setUp(others);
  Object.assign(formation, fields);
  content.handOver.mockImplementation(never);
  if (census !== undefined) {
    content.census.mockImplementation(() =>
      census instanceof Error ? Promise.reject(census) : Promise.resolve(census),
    );
  }
  const stop = observe(feature.stop("closed"));
  await clock.advance(LAST_MS);
  expect([stop.outcome, warnings()]).toEqual([undefined, warning ? [expect.stringMatching(warning)] : []]);
  expect(content.census).toHaveBeenCalledWith(others === "gone gone" ? [] : [2, 3], timing.censusMs);
  for (const [{ signal }] of content.handOver.mock.calls) expect(signal.aborted).toBe(true);
  expect(content.handOver).toHaveBeenCalledTimes(others === "gone gone" ? 0 : 1);
  if (others === "gone gone") expect(formation.announce).not.toHaveBeenCalled();
});

test.each([
  ["sendDocuments", "closing closing"],
  ["census", "gone gone"],
])("MF6: a node does not stop before the step %s has ended", async (step, others) => {
  const { clock, content, depart } = setUp(others);
  content[step].mockImplementation(() => sleep(clock, 300));
  expect(await depart()).toBe(300);
});

test("MF6: a copy that keeps failing is the reason that the application hears", async () => {
  const { content, reasons, depart } = setUp();
  content.handOver.mockRejectedValue(new AspenError("unavailable", "no member"));
  expect([await depart(), reasons]).toEqual([LAST_MS, ["content cannot be copied: no member"]]);
});
