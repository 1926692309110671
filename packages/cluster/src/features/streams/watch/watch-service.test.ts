import { protocolLimits } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "../../../../test/memory-cluster.ts";
import { resolveNodeConfig } from "../../../foundation/node-config.ts";

const WRITES = 60;
let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(() => cluster.close());

test("a client whose queue holds one revision falls behind again and again, and gets every revision", async () => {
  await cluster.startNode(1, { config: { watchQueueBytesMax: 1 } });
  await cluster.node(1).controller.init(cluster.records([1]));
  const { store } = await cluster.connect();
  await using watch = await store.watch({ filter: { kind: "prefix", prefix: "" } });
  const keys = Array.from({ length: WRITES }, (_, position) => `key-${position}`);
  // Written together, so that many revisions reach the queue in the same turn.
  await Promise.all(keys.map((key) => store.write({ kind: "set", key, value: new Uint8Array(100) })));
  const last = await store.write({ kind: "set", key: "last", value: new Uint8Array(1) });
  const received: number[] = [];
  for await (const { revision } of watch) {
    received.push(revision);
    if (revision >= last.revision) break;
  }
  expect(received).toEqual([...keys, "last"].map((_, position) => watch.fromRevision + position));
});

test("a queue without any room is rejected", () => {
  expect(() => resolveNodeConfig(1, { watchQueueBytesMax: 0 })).toThrow(AspenError);
  expect(resolveNodeConfig(1, { watchQueueBytesMax: 1 }).watchQueueBytesMax).toBe(1);
});

test("one watch too many is rejected, and the others continue", async () => {
  await cluster.form(1);
  const { store } = await cluster.connect();
  const filter = { kind: "key", key: "k" } as const;
  const max = protocolLimits.watchesMax;
  const watches = await Promise.all(Array.from({ length: max }, () => store.watch({ filter })));
  await expect(store.watch({ filter })).rejects.toMatchObject({ code: "resource_exhausted", details: { max } });
  const { revision } = await store.write({ kind: "set", key: "k", value: new Uint8Array(1) });
  const received = await Promise.all(watches.map((watch) => watch[Symbol.asyncIterator]().next()));
  expect(new Set(received.map(({ value }) => value?.revision))).toEqual(new Set([revision]));
  await watches[0]?.close();
  await using another = await store.watch({ filter });
  expect(another.fromRevision).toBe(revision + 1);
});
