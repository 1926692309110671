import { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { createConnections, membershipOf } from "../../test/member-fakes.ts";
import { mockFunction } from "../../test/mock-function.ts";
import { PeerDirectory } from "../core/network/peer-directory.ts";
import { MemorySecretStore } from "../core/secrets/secret-store.ts";
import { limits } from "../limits.ts";
import { createAuthentication } from "./create-authentication.ts";

const SECRET = ClusterSecret.fromBytes(new Uint8Array(32).fill(1));

function createNode(nodeId, clusterId, lastIndex) {
  const clock = createVirtualClock();
  const identity = { nodeId, clusterId };
  const logger = { log: mockFunction(), child: () => logger };
  const foundation = {
    transport: Object.assign(createConnections(), {
      localPeerId: `peer-${nodeId}`,
      handle: mockFunction(),
      disconnect: mockFunction(),
    }),
    directory: new PeerDirectory(),
    state: { machine: { get: () => undefined } },
    raft: { view: { last: { index: lastIndex } } },
    secrets: new MemorySecretStore(SECRET),
    identityStore: { identity, canLearnClusterId: true, learnClusterId: async (id) => void (identity.clusterId = id) },
    knownPeers: { greet: mockFunction(), changeCluster: mockFunction() },
    random: new SeededRandom(nodeId),
    clock,
    logger,
  };
  const parts = createAuthentication(foundation);
  parts.connections.start();
  return { ...foundation, ...parts };
}

test.each([
  ["an empty node takes the id of a restored cluster, and keeps its peer", 0, [["restored"]], [["peer-2"]], []],
  ["a node with a log keeps its id, and drops the peer", 1, [], [], [["peer-2"]]],
])("%s", async (_name, lastIndex, learned, greeted, disconnected) => {
  const { clock, transport, admission, knownPeers } = createNode(1, clusterIdOf(SECRET), lastIndex);
  const [[, { onRequest }]] = createNode(2, "restored", 1).transport.handle.mock.calls;
  transport.request = (_peerId, _protocol, body) => onRequest({ peerId: "peer-1", body });
  transport.open("peer-2");
  const [{ status }] = await Promise.allSettled([admission.admit("peer-2")]);
  await clock.advance(limits.unauthenticatedPeerMs);
  expect(status).toBe(learned.length > 0 ? "fulfilled" : "rejected");
  const calls = [knownPeers.changeCluster, knownPeers.greet, transport.disconnect].map(({ mock }) => mock.calls);
  expect(calls).toEqual([learned, greeted, disconnected]);
});

test("a ticket ends with its connection", () => {
  const { transport, tickets } = createNode(1, "ours", 1);
  const forget = vi.spyOn(tickets, "forget");
  transport.close("client");
  expect(forget).toHaveBeenCalledWith("client");
});

test("strangers cannot flood the log", async () => {
  const { clock, transport, logger } = createNode(1, "ours", 1);
  for (let count = 0; count < 50; count += 1) transport.open(`stranger-${count}`);
  await clock.advance(limits.unauthenticatedPeerMs);
  expect(transport.disconnect).toHaveBeenCalledTimes(50);
  expect(logger.log).toHaveBeenCalled();
  expect(logger.log.mock.calls.length).toBeLessThanOrEqual(limits.unauthenticatedLinesPerSecondMax);
});

test.each([
  ["a client is disconnected", "client", [["client"]]],
  ["a member stays connected, because Raft uses the same connection", "peer-2", []],
])("when the ticket that it has shown expires, %s", (_name, peerId, disconnected) => {
  const { clock, transport, directory, tickets } = createNode(1, "ours", 1);
  directory.update(membershipOf([1, 2]));
  tickets.remember(peerId, { id: "00".repeat(8), expiresAtMs: clock.wallMs() });
  tickets.disconnectInvalid();
  expect([transport.disconnect.mock.calls, tickets.clientCount]).toEqual([disconnected, 0]);
});
