import { encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import { expect, test, vi } from "vitest";
import { forwardingTo } from "./forwarding.ts";

const { signal } = new AbortController();
const put = (byteLength) => ({ kind: "write", command: { kind: "set", key: "a", value: new Uint8Array(byteLength) } });

function optionsOf(request) {
  const transport = { request: vi.fn<() => void>() };
  const body = encodeClientCall({ deadlineMs: 3_000, request });
  void forwardingTo(transport, "leader", PROTOCOL_IDS.client, { nowMs: () => 1_000 }).onRequest({
    body,
    signal,
    expiresAtMs: 4_000,
  });
  return transport.request.mock.calls[0][3];
}

test("a short write ends just after its caller's deadline", () => {
  expect(optionsOf(put(256))).toEqual({ deadlineMs: 3_100 });
});

test("the caller can cancel a long write, and any other request", () => {
  expect(optionsOf(put(100_000)).signal).toBe(signal);
  expect(optionsOf({ kind: "exchangeFeatures", features: [] }).signal).toBe(signal);
});
