import { AspenError, SILENT_LOGGER } from "@aspenjs/api";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import type { ClientTransport } from "../client-transport.ts";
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

test.each([
  [["/tcp", "/ws"], "unavailable"],
  [["/ws", "/tcp"], "unavailable"],
  [["/ws"], "unsupported"],
])("CR6: a node that does not answer at %j is %s", async (addresses, code) => {
  const connections = new NodeConnections({
    transport: transport as ClientTransport,
    clock: createSystemClock(),
    random: new SeededRandom(1),
    logger: SILENT_LOGGER,
    endpoints: new EndpointSelector({ addresses, isPinned: false, random: new SeededRandom(1) }),
    ticket: () => new Uint8Array(),
    clusterId: () => "",
  });
  const outcome = await connections.dial({ key: "node 1", node: { nodeId: 1, peerId: "p1" }, addresses });
  expect(outcome).toMatchObject({ kind: "unreachable", error: { code } });
});
