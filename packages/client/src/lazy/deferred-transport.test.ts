import { expect, test } from "vitest";
import { mockFunction } from "../../test/mock-function.ts";
import { DeferredTransport } from "./deferred-transport.ts";

function createInner(name) {
  const listeners = new Set();
  const method = () => mockFunction(async () => name);
  const onPeerEvent = (listener) => (listeners.add(listener), () => listeners.delete(listener));
  const methods = { connect: method(), request: method(), openStream: method(), disconnect: method() };
  return { ...methods, connectedPeers: ["a", "b"], listeners, onPeerEvent };
}

test.each([
  ["connect", ["address", { deadlineMs: 1 }]],
  ["request", ["peer", "protocol", "body", { deadlineMs: 1 }]],
  ["openStream", ["peer", "protocol", "header", { deadlineMs: 1 }]],
])("%s goes to the transport of the current start, and fails between starts", async (method, given) => {
  const transport = new DeferredTransport(false, async () => {});
  for (const name of ["first", "second"]) {
    await expect(transport[method](...given)).rejects.toMatchObject({ code: "unavailable" });
    const inner = createInner(name);
    transport.attach(inner);
    expect([await transport[method](...given), inner[method].mock.calls]).toEqual([name, [given]]);
    transport.detach();
  }
});

test("a stopped client has no peers, and rejects no address", async () => {
  const transport = new DeferredTransport(true, async () => {});
  transport.detach();
  await transport.disconnect("a");
  expect([transport.isLocal, transport.connectedPeers, transport.refusalOf("x")]).toEqual([true, [], undefined]);
  const inner = createInner();
  transport.attach(inner);
  expect([transport.connectedPeers, transport.refusalOf("x")]).toEqual([["a", "b"], undefined]);
  inner.refusalOf = (address) => `not ${address}`;
  inner.disconnect.mockRejectedValue(new Error("failed"));
  await expect(transport.disconnect("a")).rejects.toThrow("failed");
  expect([transport.refusalOf("x"), inner.disconnect.mock.calls]).toEqual(["not x", [["a"]]]);
});

test("listeners hear the events of the transport, and at a stop that each peer is already disconnected", () => {
  const transport = new DeferredTransport(false, async () => {});
  const heard = [];
  transport.onPeerEvent(({ kind, peerId }) => heard.push([kind, peerId, transport.connectedPeers.length]));
  transport.onPeerEvent(() => heard.push("removed"))();
  const inner = createInner();
  transport.attach(inner);
  for (const listener of inner.listeners) listener({ kind: "connected", peerId: "b" });
  transport.detach();
  expect(heard).toEqual([
    ["connected", "b", 2],
    ["disconnected", "a", 0],
    ["disconnected", "b", 0],
  ]);
  expect(inner.listeners.size).toBe(0);
});
