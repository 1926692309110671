import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { createConnections } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { limits } from "../../limits.ts";
import { PeerConnections } from "./peer-connections.ts";

function setUp() {
  const clock = createVirtualClock();
  const steps = [];
  const step = (name) => mockFunction(async (peerId = "all") => void steps.push(`${name} ${peerId}`));
  const deps = {
    transport: createConnections(),
    directory: { isMember: (peerId) => peerId === "member", isAdmitted: (peerId) => peerId === "admitted" },
    admission: { admit: step("prove"), forget: step("forget") },
    unauthenticated: { add: step("limit"), remove: step("release"), clear: step("release") },
    logger: { log: mockFunction() },
  };
  const connections = new PeerConnections({ ...deps, relayIds: ["relay"], clock, onDisconnected: step("end ticket") });
  connections.start();
  return { ...deps, clock, steps, connections };
}

test.each([
  ["member", ["prove member"]],
  ["relay", ["prove relay"]],
  ["admitted", []],
  ["stranger", ["limit stranger"]],
])(
  "a new connection starts the proof of the secret for members and relays, limits strangers, and is cleaned up (%s)",
  (peerId, expected) => {
    const { transport, steps } = setUp();
    transport.open(peerId);
    expect(steps.splice(0)).toEqual(expected);
    transport.close(peerId);
    expect(steps).toEqual([`release ${peerId}`, `forget ${peerId}`, `end ticket ${peerId}`]);
  },
);

test.each([
  ["stays connected", () => {}, 3],
  ["disconnects", ({ transport }) => transport.close("member"), 1],
  ["is gone without an event yet", ({ transport }) => (transport.connectedPeers = []), 1],
  ["reconnects", ({ transport }) => (transport.close("member"), transport.open("member")), 4],
  ["outlasts this node", ({ connections }) => connections.stop(), 1],
])(
  "a failed proof is repeated once per period while the connection lasts: a member that %s",
  async (_name, change, count) => {
    const scene = setUp();
    scene.admission.admit.mockRejectedValue(new AspenError("timeout", "no answer"));
    scene.transport.open("member");
    await scene.clock.advance(0);
    change(scene);
    await scene.clock.advance(2 * limits.admissionRetryMs);
    expect(scene.admission.admit).toHaveBeenCalledTimes(count);
  },
);

test.each([
  ["timeout", true, 1],
  ["timeout", false, 0],
  ["unauthorized", false, 1],
])(
  "a failed proof of the secret logs a warning, unless it timed out after the member disconnected (%s, connected: %s)",
  async (code, isConnected, count) => {
    const { clock, transport, admission, logger } = setUp();
    admission.admit.mockRejectedValue(new AspenError(code, "no"));
    transport.open("member");
    if (!isConnected) transport.close("member");
    await clock.advance(0);
    expect([logger.log.mock.calls.length, clock.pendingTimers]).toEqual([count, Number(isConnected)]);
  },
);

test("a node that has stopped limits no peer, and ignores new connections", () => {
  const { transport, connections, steps } = setUp();
  connections.stop();
  transport.open("stranger");
  expect(steps).toEqual(["release all"]);
});
