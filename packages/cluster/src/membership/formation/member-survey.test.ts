import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { createConnections } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { MemberSurvey } from "./member-survey.ts";

const [OWN, A, B, V6, NAME] = ["/ip4/own", "/ip4/a", "/ip4/b", "/ip6/a", "/dns/app"];
const errorOf = (code, details) => new AspenError(code, code, { details });
const DOWN = new AspenError("unavailable", "no dial", { cause: new AggregateError([new Error("refused")]) });
const CLONE = errorOf("conflict", { isOwnAddress: false });
const SILENCE = new Promise(() => {});

/** `at` has the peer id or the error at each address, and `names` the addresses or the error of each name. */
async function start(addresses, at, names = {}, ownAddress = `${OWN}/p2p/self`, lacksLeader) {
  const clock = createVirtualClock();
  const give = async (response) => (response instanceof Error ? Promise.reject(response) : response);
  const probe = mockFunction((address) => give(at[address] ?? DOWN));
  const transport = Object.assign(createConnections(), {
    probe,
    localPeerId: "self",
    addresses: ["/other", ownAddress],
  });
  const peers = {
    describe: mockFunction(
      async ({ peerId }) => (transport.open(peerId), { peerId, isInitialized: peerId === "member" }),
    ),
    request: mockFunction(async () => true),
  };
  const onFound = mockFunction();
  const resolve = (name) => give(names[name] ?? [name]);
  const survey = new MemberSurvey({ addresses, resolve, transport, peers, clock, onFound, lacksLeader });
  expect(survey.reports.map(({ kind }) => kind)).toEqual(addresses.map(() => "unasked"));
  survey.start();
  await clock.advance(0);
  const kinds = () =>
    Object.fromEntries(survey.reports.map(({ address, kind, node }) => [address, node?.peerId ?? kind]));
  return { clock, transport, peers, onFound, survey, kinds };
}

test.each([
  ["two", { kind: "node", node: { peerId: "two" } }],
  ["self", { kind: "self" }],
  [errorOf("conflict", { isOwnAddress: true }), { kind: "self" }],
  [CLONE, { kind: "clone" }],
  [errorOf("unauthorized"), { kind: "otherSecret" }],
  [errorOf("forbidden"), { kind: "refusing", reason: "forbidden" }],
  [DOWN, { kind: "unreachable", reason: "refused" }],
  [SILENCE, { kind: "unasked" }],
])("MF1: each address is reported for what responds there, and delays no other (row %#)", async (response, report) => {
  const { survey } = await start([A, B], { [A]: response, [B]: "three" });
  expect(survey.reports).toMatchObject([{ address: A, name: A, ...report }, { kind: "node" }]);
});

test.each([
  ["all addresses of a name", { [A]: "two" }, [A, B], { [A]: "two", [B]: "unreachable" }],
  ["no failure of one IP version if the other answers", { [A]: "two" }, [A, V6], { [A]: "two" }],
  ["an address that has not answered yet", { [A]: "two", [V6]: SILENCE }, [A, V6], { [A]: "two", [V6]: "unasked" }],
  ["the failures of both IP versions", {}, [A, V6], { [A]: "unreachable", [V6]: "unreachable" }],
  ["a failure next to an open question", { [V6]: SILENCE }, [A, V6], { [A]: "unreachable", [V6]: "unasked" }],
  ["a name that cannot be resolved", {}, DOWN, { [NAME]: "unreachable" }],
])("MF1: the reports have %s", async (_name, at, resolved, expected) => {
  expect((await start([NAME], at, { [NAME]: resolved })).kinds()).toEqual(expected);
});

test.each([
  [DOWN, { [NAME]: "self" }],
  [[A, V6], { [NAME]: "self" }],
  [[A, B], { [A]: "self", [B]: "two" }],
])(
  "a name that the node announces is itself, unless it stands for several nodes (row %#)",
  async (resolved, expected) => {
    expect((await start([NAME], { [A]: "self", [B]: "two" }, { [NAME]: resolved }, NAME)).kinds()).toEqual(expected);
  },
);

test("an address that only begins like the node's own is probed", async () => {
  expect((await start([OWN, "/ip4/ow"], {})).kinds()).toEqual({ [OWN]: "self", "/ip4/ow": "unreachable" });
});

test("the reports follow a name to its new address, and the old one is left alone", async () => {
  const names = { [NAME]: [A] };
  const { clock, transport, kinds } = await start([NAME], { [B]: "two" }, names);
  names[NAME] = [B];
  await clock.advance(2 * limits.surveyPeriodMs);
  transport.probe.mockClear();
  await clock.advance(2 * limits.surveyPeriodMs);
  expect([kinds(), transport.probe.mock.calls]).toEqual([{ [B]: "two" }, []]);
});

test("an address is probed again only after its node has disconnected, even if that node is back elsewhere", async () => {
  const at = { [A]: "two", [B]: "three" };
  const { clock, transport, onFound, kinds } = await start([A, B], at);
  Object.assign(at, { [A]: "four", [B]: "five" });
  transport.close("two");
  transport.open("two");
  transport.open("three");
  await clock.advance(limits.surveyPeriodMs);
  expect(kinds()).toEqual({ [A]: "four", [B]: "three" });
  expect(onFound.mock.calls.map(([{ addresses }]) => addresses[0])).toEqual([
    `${A}/p2p/two`,
    `${B}/p2p/three`,
    `${A}/p2p/four`,
  ]);
});

test.each([
  ["two", false, 0],
  ["two", true, 10],
  [DOWN, false, 1],
  [DOWN, true, 10],
  [errorOf("unauthorized"), true, 1],
  [errorOf("forbidden"), true, 1],
  ["self", true, 0],
])(
  "an urgent survey polls an address more often, unless its node rejects this node or is this node (row %#)",
  async (response, isUrgent, count) => {
    const { clock, transport, peers, survey, onFound } = await start([A], { [A]: response });
    survey.isUrgent = isUrgent;
    await clock.advance(limits.surveyPeriodMs);
    const total = () => transport.probe.mock.calls.length + peers.describe.mock.calls.length;
    const before = total();
    await clock.advance(limits.surveyPeriodMs);
    survey.stop();
    await clock.advance(limits.surveyPeriodMs);
    expect([total() - before, clock.pendingTimers, transport.listeners.size]).toEqual([count, 0, 0]);
    expect(onFound).toHaveBeenCalledTimes(response === "two" ? 1 : 0);
  },
);

test("another secret stays in the report after that node has stopped", async () => {
  const at = { [A]: errorOf("unauthorized") };
  const { clock, survey } = await start([A, B], at);
  at[A] = DOWN;
  await clock.advance(3 * limits.surveyPeriodMs);
  expect(survey.reports.map(({ reason }) => reason)).toEqual([
    "refused; it had another secret when it last answered",
    "refused",
  ]);
});

test.each([
  [[A], "two", async () => true, { hasSameName: true }],
  [[A], "two", async () => false, { hasSameName: false }],
  [[A], "two", () => Promise.reject(DOWN), { kind: "unreachable" }],
  [[A], "member", async () => true, { hasSameName: false }],
  [[A, B], "two", async () => true, { hasSameName: false }],
])(
  "MF1: a single name stands for several nodes if an empty node has it too (row %#)",
  async (addresses, peerId, response, report) => {
    const { clock, transport, peers, survey } = await start(addresses, { [A]: peerId });
    peers.request.mockImplementation(response);
    transport.close(peerId);
    await clock.advance(limits.surveyPeriodMs);
    expect(survey.reports[0]).toMatchObject(report);
    for (const call of peers.request.mock.calls) expect(call).toEqual([peerId, { kind: "hasOnlyName", addresses }]);
  },
);

test.each([
  [{ [A]: CLONE }, A, 0],
  [{ [A]: SILENCE, [B]: CLONE }, B, limits.cloneProbeMs],
  [{ [A]: "two", [B]: errorOf("conflict", { isOwnAddress: true }) }, undefined, 0],
])("a clone is found at a listed or a former address, in bounded time (row %#)", async (at, address, tookMs) => {
  const { clock, survey } = await start([NAME], at, { [NAME]: [A] });
  survey.stop();
  expect([await clock.settle(survey.findClone([B])), clock.nowMs(), clock.pendingTimers]).toEqual([address, tookMs, 0]);
});

test("a listed address that has its peer id is dialled as it is", async () => {
  const address = `${A}/p2p/two`;
  const { onFound } = await start([address], { [address]: "two" });
  expect(onFound.mock.calls).toMatchObject([[{ addresses: [address] }, { peerId: "two" }]]);
});

test.each([
  { ip4: [OWN, A], isMissing: false },
  { ip4: [OWN, B], isMissing: true },
  { ip4: [OWN], isMissing: true },
])(
  "a node that reaches only itself over IPv6 misses the other if IPv4 does not stand in: %j",
  async ({ ip4, isMissing }) => {
    const { kinds } = await start([NAME], { [A]: "two", "/ip6/own": "self" }, { [NAME]: [...ip4, "/ip6/own", V6] });
    expect(kinds()[V6]).toBe(isMissing ? "unreachable" : undefined);
  },
);

test("MF12: a permanent learner without a leader reaches a new node while its earlier dial still hangs", async () => {
  const at = { [A]: SILENCE };
  const { clock, peers } = await start([A], at, {}, undefined, () => true);
  at[A] = "two";
  await clock.advance(500);
  expect(peers.describe.mock.calls).toMatchObject([[{ peerId: "two" }]]);
});
