import { MEMBERSHIP_EMPTY } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import { expect, onTestFinished, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";
import { assertRelaysStay } from "./needed-relays.ts";

const software = { release: "test", dataVersion: 3 };
const through = (relay: number): string => `/ip4/10.0.0.${relay}/tcp/1/p2p/peer${relay}/p2p-circuit/p2p/peer3`;

function removeFirst(...addresses: string[]): void {
  const nodes = [1, 2, 3].map((nodeId) => ({
    nodeId,
    peerId: `peer${nodeId}`,
    addresses: nodeId === 3 ? addresses : [],
  }));
  assertRelaysStay({ ...MEMBERSHIP_EMPTY, nodes }, { ...MEMBERSHIP_EMPTY, nodes: nodes.slice(1) });
}

test.each([through(1), through(4), "/ip4/127.0.0.1/tcp/1"])(
  "a relay must stay for a member that also has %s",
  (other) => {
    expect(() => removeFirst(through(1), other)).toThrow("node 1 is the only relay of node 3");
  },
);

test.each([through(2), "/ip4/10.0.0.3/tcp/1"])("a relay may leave if the member also has %s", (other) => {
  expect(() => removeFirst(through(1), other)).not.toThrow();
});

/** Node 5 announces the ways through `relays`. In memory, each of them leads straight to it. */
async function formBehind(relays: readonly number[], seed: number): Promise<MemoryCluster> {
  const cluster = new MemoryCluster(seed);
  onTestFinished(() => cluster.close());
  const { network } = cluster;
  const create = network.createTransport.bind(network);
  const direct = (address: string) => (address.includes("/p2p-circuit") ? network.addressOf("peer-5") : address);
  network.createTransport = (peerId, options) => {
    const transport = create(peerId, options);
    const [connect, keep] = [transport.connect.bind(transport), transport.setDesiredPeers.bind(transport)];
    transport.connect = (address, request) => connect(direct(address), request);
    transport.setDesiredPeers = (peers) =>
      keep(peers.map((peer) => ({ ...peer, addresses: peer.addresses.map(direct) })));
    const get = () => relays.map((relay) => `/memory/peer-${relay}/p2p-circuit/p2p/peer-5`);
    return peerId === "peer-5" ? Object.defineProperty(transport, "addresses", { get }) : transport;
  };
  network.setDelay({ kind: "fixed", ms: 2 });
  await cluster.formWith({ software }, 1, 2, 3, 4, 5);
  return cluster;
}

test.each([0, 1, 2, 3, 4, 5, 6, 7])("of two relays that are removed at once, one stays (seed %i)", async (seed) => {
  const cluster = await formBehind([3, 4], seed);
  const [one, other] = [await cluster.connect(), await cluster.connect()];
  await one.cluster.transferLeadership(1);
  const outcomes: string[] = [];
  const remove = (client: typeof one, nodeId: number) =>
    cluster.eventually(async () => {
      const error = await client.cluster.removeNode(nodeId).then(
        () => undefined,
        (refusal: AspenError) => refusal,
      );
      if (error?.retryable === true) throw error;
      outcomes.push(error?.message ?? "removed");
    });
  // The leader restarts at another step of the first change each time.
  const restart = seed > 0 && cluster.pass(3 * seed).then(() => cluster.restartNode(1, { software }));
  await Promise.all([remove(one, 3), remove(other, 4), restart]);
  expect(outcomes.filter((outcome) => outcome.includes("is the only relay of node 5"))).toHaveLength(1);
  await cluster.eventually(async () => {
    expect((await cluster.node(5).controller.currentState()).membership.nodes).toHaveLength(4);
  });
});

test("a relay at which a member no longer listens is no way to it", async () => {
  const relays = [3];
  const cluster = await formBehind(relays, 1);
  relays[0] = 4;
  await cluster.restartNode(5, { software });
  const client = await cluster.connect();
  await cluster.eventually(async () => {
    expect(JSON.stringify(await client.cluster.currentState())).toContain("peer-4/p2p-circuit");
  });
  await expect(client.cluster.removeNode(4)).rejects.toThrow("node 4 is the only relay of node 5");
  await client.cluster.removeNode(3);
});
