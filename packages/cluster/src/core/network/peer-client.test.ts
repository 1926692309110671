import type { Transport } from "@aspenjs/ports";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import type { AdmissionService } from "../../membership/admission/admission-service.ts";
import { PeerClient } from "./peer-client.ts";

test("a response that cannot be read is an error with a code, which callers expect", async () => {
  const transport = { request: () => Promise.resolve(Uint8Array.of(0xff)) } as unknown as Transport;
  const peers = new PeerClient({
    transport,
    admission: { firstExchangeWith: () => undefined } as unknown as AdmissionService,
    clusterId: "c",
    clock: createVirtualClock(),
  });
  await expect(peers.listFeatures({ nodeId: 2, peerId: "b", addresses: [] })).rejects.toMatchObject({
    code: "unavailable",
    message: expect.stringContaining("peer b"),
  });
});

test.each([
  ["/ip4/10.0.0.1/tcp/1/p2p/relay/p2p-circuit/p2p/peer", 1_000, undefined],
  ["/ip4/10.0.0.1/tcp/1/p2p/relay/p2p-circuit/p2p/peer", 9_000, "unavailable"],
  ["/ip4/10.0.0.2/tcp/1/p2p/peer", 1, "unavailable"],
])("a node at %s that responds after %i ms gives the error %s", async (address, delayMs, code) => {
  const clock = createVirtualClock();
  const upMs = clock.nowMs() + delayMs;
  const connect = async () => (clock.nowMs() < upMs ? Promise.reject(new Error("refused")) : "peer");
  const peers = new PeerClient({ transport: { connect }, admission: { admit: async () => ({ nodeId: 3 }) }, clock });
  const outcome = peers.identify({ nodeId: 3, peerId: "peer", addresses: [address] }).catch((error) => error.code);
  await clock.advance(10_000);
  expect(await outcome).toBe(code);
});

test.each([
  [300, 700],
  [5_000, 1],
])("a call waits for an admission that takes %i ms, and has %i ms of its second left", async (takesMs, leftMs) => {
  const clock = createVirtualClock();
  const admission = { firstExchangeWith: () => new Promise((resolve) => clock.setTimer(takesMs, resolve)) };
  const transport = { request: (_peerId, _protocol, _body, options) => Promise.reject(options) };
  const peers = new PeerClient({ transport, admission, clock });
  const options = peers.request("peer", { kind: "listFeatures" }, 1_000).catch((given) => given);
  await clock.advance(10_000);
  expect(await options).toEqual({ deadlineMs: leftMs });
});
