import type { AspenClient } from "@aspenjs/client";
import { limits } from "@aspenjs/kv";
import { clusterControllerCases, keyValueStoreCases } from "@aspenjs/store-tests";
import { afterAll, beforeAll, describe, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

/** The acceptance suites of both user-facing contracts, run against whole nodes through the real client. */
async function startCluster() {
  const cluster = new MemoryCluster();
  // The suite expects the limit of the values in the replicated state.
  await cluster.formWith({ config: { valueBytesMax: limits.valueBytesMax } }, 1, 2, 3);
  return { cluster, client: await cluster.connect() };
}

describe("the key-value store of a three-node cluster", () => {
  let cluster: MemoryCluster;
  let client: AspenClient;

  beforeAll(async () => {
    ({ cluster, client } = await startCluster());
  });
  afterAll(() => cluster.close());

  const pass = (delayMs: number) => cluster.pass(delayMs);
  for (const { name, run } of keyValueStoreCases) test(name, () => run({ store: client.store, pass }));
});

describe("the controller of a three-node cluster", () => {
  const others: MemoryCluster[] = [];
  let cluster: MemoryCluster;
  let client: AspenClient;
  let nextNodeId = 10;

  beforeAll(async () => {
    ({ cluster, client } = await startCluster());
  });
  afterAll(() => Promise.all([cluster, ...others].map((each) => each.close())));

  const subject = () => ({
    controller: client.cluster,
    newNode: async () => {
      nextNodeId += 1;
      return (await cluster.startNode(nextNodeId)).record;
    },
    newCluster: async () => {
      const other = new MemoryCluster();
      others.push(other);
      await other.startNode(1);
      await other.startNode(2);
      const initiator = await other.connectTo(1);
      return { controller: initiator.cluster, members: other.records([1, 2]) };
    },
    pause: (delayMs: number) => cluster.pass(delayMs),
  });
  for (const { name, run } of clusterControllerCases) test(name, () => run(subject()));
});
