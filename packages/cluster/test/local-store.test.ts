import { text, withCodec } from "@aspenjs/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { MemoryCluster } from "./memory-cluster.ts";

describe("the store of a follower, for the application that runs it", () => {
  let cluster: MemoryCluster;
  let follower: AspenNode;

  beforeAll(async () => {
    cluster = new MemoryCluster();
    await cluster.form(1, 2, 3);
    const { leader } = await cluster.node(1).controller.currentState();
    follower = cluster.node(leader === 1 ? 2 : 1);
  });
  afterAll(() => cluster.close());

  test("writes after the cluster has retired the secret that signed its ticket", async () => {
    const names = withCodec(follower.store, text());
    await names.put({ key: "first", value: "1" });
    const secretName = cluster.secret.name();
    const old = await cluster.connect();
    await cluster.eventually(async () => {
      const { rotation } = await old.rotateSecret({ step: "begin", secretName });
      expect(rotation.phase).toBe("shared");
    });
    const admin = await cluster.connect(await old.issueTicket({ access: "admin" }));
    await admin.rotateSecret({ step: "finish", secretName });
    await cluster.pass(2_000);
    await names.put({ key: "second", value: "2" });
    expect((await names.get({ key: "second" })).entry?.value).toBe("2");
  });

  test("reads and watches at its node, without any other one", async () => {
    const names = withCodec(follower.store, text());
    await names.put({ key: "city", value: "Ulm" });
    // Afterwards this node has applied the write.
    await names.get({ key: "city" });
    const { peerId } = follower.identity;
    for (const other of cluster.records([1, 2, 3])) {
      if (other.peerId !== peerId) cluster.network.partition(peerId, other.peerId, { how: "reset", direction: "both" });
    }
    expect((await names.get({ key: "city", consistency: "stale" })).entry?.value).toBe("Ulm");
    cluster.network.healAll();
  });
});

test("a write waits until the node belongs to a cluster, and the store ends with its node", async () => {
  const cluster = new MemoryCluster();
  const node = await cluster.startNode(1);
  const names = withCodec(node.store, text());
  const writing = names.put({ key: "a", value: "b" });
  await node.controller.init([node.record]);
  await writing;
  const watch = await node.store.watch({ filter: { kind: "key", key: "a" } });
  const nextChange = watch[Symbol.asyncIterator]().next();
  await Promise.all([cluster.close(), expect(nextChange).rejects.toMatchObject({ code: "shutting_down" })]);
  await expect(names.get({ key: "a" })).rejects.toMatchObject({ code: "shutting_down" });
});

test("a store that is asked for after its node has stopped is `shutting_down`", async () => {
  const cluster = new MemoryCluster();
  const node = await cluster.startNode(1);
  await cluster.close();
  expect(() => node.store).toThrow(expect.objectContaining({ code: "shutting_down" }));
});
