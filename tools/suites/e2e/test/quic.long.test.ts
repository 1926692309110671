import type { NodeRecord } from "@aspenjs/ports";
import { afterEach, expect, test } from "vitest";
import { CountingWriter, readCounter } from "../src/counting-writer.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const NODE_IDS = [1, 2, 3];

let cluster: ProcessCluster | undefined;

afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

/** Its only address as other members know it: QUIC. */
function overQuic(record: NodeRecord): NodeRecord {
  return { ...record, addresses: record.addresses.filter((address) => address.includes("/quic-v1")) };
}

test("members that reach each other only by QUIC lose a leader and no write", async () => {
  const started = (cluster = await ProcessCluster.create());
  const flags = ["--listen", "/ip4/127.0.0.1/udp/0/quic-v1"];
  const nodes = await Promise.all(NODE_IDS.map((nodeId) => started.startNode(nodeId, flags)));
  const members = nodes.map(({ record }) => overQuic(record));
  expect(members.map(({ addresses }) => addresses.length)).toEqual([1, 1, 1]);
  const client = await started.connect({ deadlineMs: 60_000 });
  await client.cluster.init(members);
  const writer = new CountingWriter(client.store, "counter");
  await writer.start();
  await writer.advancedBy(50);
  await (await started.leader(client)).kill();
  await writer.advancedBy(50);
  const { errors, acknowledged } = await writer.stop();
  expect(errors).toEqual([]);
  expect(await readCounter(client.store, "counter")).toBe(acknowledged);
}, 120_000);
