/** What `OtherClusters` concludes from responses that the test controls. */
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { down, reportOf, strangerOf } from "../../../test/formation-views.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { OtherClusters } from "./other-clusters.ts";
import { timing } from "./timing.ts";

/** A client, a member and the stranger 4 are connected. */
function setUp(ownId, response) {
  const clock = createVirtualClock({ startMs: 100_000 });
  const deps = {
    transport: { connectedPeers: ["client", "member", "peer-4"] },
    directory: { isAdmitted: (peerId) => peerId !== "client", isMember: (peerId) => peerId === "member" },
    peers: { request: mockFunction(async () => response) },
    faults: { show: mockFunction() },
    warnings: { emit: mockFunction() },
    survey: { reports: [] },
  };
  const clusters = new OtherClusters({ ...deps, foundingId: { value: ownId }, clock, logger: SILENT_LOGGER });
  const stopping = new AbortController();
  const watch = () => void clusters.watch(stopping.signal);
  return { ...deps, clock, clusters, stopping, watch, problem: () => deps.faults.show.mock.lastCall[1] };
}

test("MF7: only non-members with the secret are asked, not too often, and a failure keeps the last response", async () => {
  const { clock, clusters, peers, transport } = setUp("own", strangerOf(4, "other"));
  expect(clusters.strangers).toEqual([]);
  await clusters.askStrangers();
  await clusters.askStrangers();
  expect(peers.request.mock.calls).toEqual([["peer-4", { kind: "describeFounding" }, limits.featuresMs]]);
  peers.request.mockRejectedValue(new AspenError("timeout", "no answer"));
  await clock.advance(limits.formationPeriodMs);
  await clusters.askStrangers();
  expect([clusters.strangers, peers.request.mock.calls.length]).toEqual([[strangerOf(4, "other")], 2]);
  transport.connectedPeers = [];
  expect(clusters.strangers).toEqual([]);
});

test("a stranger that rejects the request has no response, and a bug is not taken for that", async () => {
  const { clock, clusters, peers } = setUp("own");
  peers.request
    .mockRejectedValueOnce(new AspenError("invalid_request", "not a message of this protocol"))
    .mockRejectedValue(new TypeError("a bug"));
  await clusters.askStrangers();
  expect(clusters.strangers).toEqual([]);
  await clock.advance(limits.formationPeriodMs);
  await expect(clusters.askStrangers()).rejects.toThrow(TypeError);
});

test.each([
  ["own", "other", true],
  ["own", "own", false],
  ["own", undefined, false],
  [undefined, "other", false],
])(
  "MF7: a node reports a second cluster only if both founding ids are known and differ (%s and %s)",
  async (ownId, otherId, isOther) => {
    const { clock, warnings, watch, problem } = setUp(ownId, strangerOf(4, otherId));
    watch();
    await clock.advance(3 * limits.surveyPeriodMs);
    expect(problem()).toEqual(isOther ? expect.stringContaining("runs at host-4:7600:") : undefined);
    expect(warnings.emit.mock.calls).toMatchObject(isOther ? [[{ code: "ASPEN_OTHER_CLUSTER" }]] : []);
  },
);

test("MF7: another cluster is remembered for a while, and reported anew when it returns after that", async () => {
  const { clock, transport, warnings, stopping, watch, problem } = setUp("own", strangerOf(4, "other"));
  watch();
  transport.connectedPeers = [];
  await clock.advance(timing.strangerMemoryMs);
  expect(problem()).toBeDefined();
  await clock.advance(limits.surveyPeriodMs);
  expect(problem()).toBeUndefined();
  transport.connectedPeers = ["peer-4"];
  await clock.advance(limits.surveyPeriodMs);
  stopping.abort();
  await clock.advance(0);
  expect([warnings.emit.mock.calls.length, clock.pendingTimers]).toEqual([2, 0]);
});

test("MF7: a listed node that keeps rejecting this one is another cluster, and one that rejects briefly is not", async () => {
  const { clock, survey, watch, problem } = setUp("own", strangerOf(4, "own"));
  watch();
  await clock.advance(0);
  for (const isRejecting of [true, true, false, true, true]) {
    survey.reports = [down(2), reportOf(3, isRejecting ? "refusing" : "unasked")];
    await clock.advance(limits.surveyPeriodMs);
    expect(problem()).toBeUndefined();
  }
  await clock.advance(limits.surveyPeriodMs);
  expect(problem()).toContain("runs at host-3:7600:");
});
