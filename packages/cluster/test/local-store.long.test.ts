import { limits } from "@aspenjs/kv";
import { keyValueStoreCases } from "@aspenjs/store-tests";
import { afterAll, beforeAll, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const cluster = new MemoryCluster();
beforeAll(() => cluster.formWith({ config: { valueBytesMax: limits.valueBytesMax } }, 1, 2, 3));
afterAll(() => cluster.close());

const pass = (delayMs: number) => cluster.pass(delayMs);
// One of the nodes leads at most, so one of two stores is that of a follower.
for (const nodeId of [1, 2]) {
  for (const { name, run } of keyValueStoreCases) {
    test(`the store of node ${nodeId}: ${name}`, () => run({ store: cluster.node(nodeId).store, pass }));
  }
}
