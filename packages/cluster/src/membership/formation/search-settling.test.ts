/** What `MemberSearch` concludes from hints and responses that the test controls. */
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { MemberSearch } from "./member-search.ts";
import { timing } from "./timing.ts";

const errorOf = (code) => new AspenError(code, code);
const DOWN = errorOf("unavailable");
const hintOf = (peerId, addresses = [`/at/${peerId}`]) => ({ peerId, addresses });

/** `errors` has the peers that do not describe themselves. A peer answers probes at the addresses that end with its id. */
function start(hints, errors = {}) {
  const clock = createVirtualClock({ startMs: 100_000 });
  const admitted = new Set();
  const transport = { connectedPeers: [], probe: mockFunction(async (address) => address.split("/").at(-1)) };
  const respond = async (peerId) => {
    if (errors[peerId] instanceof Promise) return errors[peerId];
    if (errors[peerId] !== undefined) return Promise.reject(errors[peerId]);
    admitted.add(peerId);
    transport.connectedPeers = [...admitted];
    return { peerId };
  };
  const peers = { describe: mockFunction(({ peerId }) => respond(peerId)), request: mockFunction(respond) };
  const directory = {
    isAdmitted: (peerId) => admitted.has(peerId),
    isMember: (peerId) => peerId === "member",
    noteDescribed: mockFunction(),
  };
  const isUrgent = mockFunction(() => true);
  const search = new MemberSearch({
    settings: { foundingNodeCount: 3 },
    hints: () => hints,
    isUrgent,
    transport,
    directory,
    peers,
    clock,
  });
  expect(search.view).toEqual({ foundingNodeCount: 3, isSettled: false, uncounted: [] });
  search.start();
  const expectToSettleIn = async (delayMs) => {
    await clock.advance(delayMs - 1);
    expect(search.view.isSettled).toBe(false);
    await clock.advance(1);
    expect(search.view.isSettled).toBe(true);
  };
  const kinds = (reports = search.reports) => reports.map(({ kind }) => kind);
  return { clock, transport, admitted, peers, directory, isUrgent, search, expectToSettleIn, kinds };
}

test.each([
  [undefined, timing.searchSettleMs, ["self", "node"], []],
  [errorOf("forbidden"), timing.searchSettleMs, ["self", "refusing"], []],
  [errorOf("unauthorized"), timing.searchSettleMs, ["self"], ["otherSecret"]],
  [DOWN, timing.searchTimeoutMs, ["self"], ["unreachable"]],
])(
  "MF10: the search settles once a discovered peer has responded or timed out (error: %s, after %i ms)",
  async (error, delayMs, counted, uncounted) => {
    const { search, expectToSettleIn, kinds } = start([hintOf("a")], { a: error });
    await expectToSettleIn(delayMs);
    expect([kinds(), kinds(search.view.uncounted)]).toEqual([counted, uncounted]);
  },
);

test("MF10: a search does not settle while a first question is open, and asks only once", async () => {
  const { clock, search, peers, kinds } = start([hintOf("a"), hintOf("b")], { a: new Promise(() => {}) });
  await clock.advance(2 * timing.searchTimeoutMs);
  expect([search.view.isSettled, kinds(), peers.describe.mock.calls.length]).toEqual([
    false,
    ["self", "unasked", "node"],
    2,
  ]);
});

test.each([
  ["discovery finds another instance", ({ hints }) => hints.push(hintOf("b")), timing.searchSettleMs],
  [
    "an instance dials this one",
    ({ admitted, transport }) => (admitted.add("b"), transport.connectedPeers.push("b")),
    timing.searchSettleMs,
  ],
  [
    "a silent peer gets a new address",
    ({ hints }) => (hints[1] = hintOf("down", ["/at/down", "/new"])),
    timing.searchTimeoutMs,
  ],
])("MF10: the wait begins again when %s", async (_name, change, delayMs) => {
  const hints = [hintOf("a"), hintOf("down")];
  const scene = start(hints, { down: DOWN });
  await scene.clock.advance(timing.searchTimeoutMs);
  change({ ...scene, hints });
  await scene.expectToSettleIn(limits.formationPeriodMs + delayMs);
});

test.each([true, false])("MF10: an instance that falls silent is awaited again (urgent: %s)", async (wasUrgent) => {
  const errors = {};
  const { clock, admitted, isUrgent, search } = start([hintOf("a")], errors);
  isUrgent.mockReturnValue(wasUrgent);
  await clock.advance(2 * timing.searchTimeoutMs);
  errors.a = DOWN;
  admitted.clear();
  await clock.advance(timing.searchTimeoutMs / 2);
  expect(search.view).toMatchObject({ isSettled: false, uncounted: [{ kind: "unreachable" }] });
});

test("neither a client nor a peer whose hint has ended counts", async () => {
  const hints = [hintOf("a")];
  const { clock, transport, kinds } = start(hints, { a: errorOf("forbidden") });
  hints.pop();
  transport.connectedPeers = ["client"];
  await clock.advance(limits.formationPeriodMs);
  expect(kinds()).toEqual(["self"]);
});

test.each([
  [undefined, true, 21],
  [undefined, false, 1],
  [errorOf("forbidden"), true, 11],
  [errorOf("unauthorized"), true, 1],
  [DOWN, true, 11],
])(
  "the search polls a discovered peer repeatedly only while it is urgent and the peer has the same secret (row %#)",
  async (error, urgent, count) => {
    const { clock, peers, isUrgent, search } = start([hintOf("a")], { a: error });
    isUrgent.mockReturnValue(urgent);
    await clock.advance(20_000);
    search.stop();
    await clock.advance(20_000);
    expect([peers.describe.mock.calls.length + peers.request.mock.calls.length, clock.pendingTimers]).toEqual([
      count,
      0,
    ]);
  },
);

test.each([
  [hintOf("a", ["/ip4/127.0.0.1/b", "/at/a"]), ["/at/a"], "/at/a"],
  [hintOf("a", ["/relay/p2p-circuit"]), ["/relay/p2p-circuit/p2p/a"], "/relay/p2p-circuit"],
  [hintOf("a", ["/ip4/127.0.0.1/b"]), undefined, "/ip4/127.0.0.1/b"],
  [hintOf("member"), undefined, "/at/member"],
])(
  "a peer is dialled only where a probe has found it, and a member is left to the transport: %j",
  async (hint, addresses, name) => {
    const { clock, peers, directory, search } = start([hint]);
    await clock.advance(0);
    expect(peers.describe.mock.calls).toEqual(addresses ? [[{ peerId: "a", addresses }]] : []);
    expect(directory.noteDescribed).toHaveBeenCalledTimes(addresses ? 1 : 0);
    expect([...search.reports, ...search.view.uncounted][1]).toMatchObject({
      address: name,
      kind: addresses ? "node" : "unreachable",
    });
  },
);
