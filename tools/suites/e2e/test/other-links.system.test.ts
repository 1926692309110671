import { expect, onTestFinished, test } from "vitest";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

const QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";
const PATIENT = { deadlineMs: 60_000 };

async function createCluster() {
  const formed = await ProcessCluster.create();
  onTestFinished(() => formed.close());
  const start = async (nodeId: number, listen: string, flags: readonly string[] = []) => {
    const node = new NodeProcess({
      nodeId,
      dataDirectory: `${formed.directory}/${nodeId}`,
      secretFile: formed.secretFile,
      listen,
      flags,
    });
    formed.nodes.set(nodeId, node);
    await node.start();
    return node;
  };
  return { formed, start };
}

test("a client reaches one node through its relay, which cannot be removed", async () => {
  const { formed, start } = await createCluster();
  const relay = await formed.startNode(1, ["--relay"]);
  const inner = await start(2, `${relay.address}/p2p-circuit`);
  const client = await formed.connect({ endpoint: inner.address, ...PATIENT });
  await client.cluster.init([inner.record]);
  await client.cluster.addLearner(relay.record);
  await client.cluster.addLearner((await start(3, `${relay.address}/p2p-circuit`)).record);
  await expect.poll(async () => (await client.observe()).peers.map(({ link }) => link)).toEqual(["direct", "relayed"]);
  await expect(client.cluster.removeNode(1)).rejects.toThrow("node 1 is the only relay of node 2");
});

test("a client founds a cluster over QUIC, and a node reports its addresses in the order of listen", async () => {
  const { formed, start } = await createCluster();
  const [only, both] = await Promise.all([start(1, QUIC), start(2, QUIC, ["--listen", "127.0.0.1:0"])]);
  expect(both.record.addresses.map((address) => address.split("/")[3])).toEqual(["udp", "tcp"]);
  const client = await formed.connect({ endpoint: only.address, ...PATIENT });
  expect((await client.cluster.init([only.record, both.record])).membership.voters).toEqual([1, 2]);
});
