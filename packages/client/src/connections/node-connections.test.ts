import { decodeClientCall } from "@aspenjs/protocol";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import type { ClientTransport } from "./client-transport.ts";
import { EndpointSelector } from "./endpoint-selector.ts";
import { NodeConnections } from "./node-connections.ts";

const transport: Partial<ClientTransport> = {
  connectedPeers: [],
  onPeerEvent: () => () => {},
  connect: (address) =>
    Promise.reject(
      new AspenError(address === "/ws" ? "unsupported" : "unavailable", address, { details: { address } }),
    ),
};

function dial(over: Partial<ClientTransport>, addresses: readonly string[]) {
  const connections = new NodeConnections({
    transport: over as ClientTransport,
    clock: createSystemClock(),
    random: new SeededRandom(1),
    logger: SILENT_LOGGER,
    endpoints: new EndpointSelector({ addresses, isPinned: false, random: new SeededRandom(1) }),
    ticket: () => new Uint8Array(),
    clusterId: () => "",
  });
  return connections.dial({ key: "node 1", node: { nodeId: 1, peerId: "p1" }, addresses });
}

test("a client sends its features together with its hello", async () => {
  const sent: string[] = [];
  const request: ClientTransport["request"] = (_peerId, _protocol, body) => {
    sent.push(decodeClientCall(body).request.kind);
    return Promise.reject(new AspenError("unauthorized", "refused"));
  };
  const refusing = { ...transport, connect: async () => "p1", request };
  expect(await dial(refusing, ["/tcp"])).toMatchObject({ kind: "ticketRefused" });
  expect(sent).toEqual(["hello", "exchangeFeatures"]);
});

test.each([
  [["/tcp", "/ws"], "unavailable"],
  [["/ws", "/tcp"], "unavailable"],
  [["/ws"], "unsupported"],
])("CR6: a node that does not answer at %j is %s", async (addresses, code) => {
  const outcome = await dial(transport, addresses);
  expect(outcome).toMatchObject({ kind: "unreachable", error: { code } });
});
