import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

const FAULTS: readonly ErrorCode[] = ["internal", "corrupt"];

test.each(FAULTS)("a read that a node answers with %s goes to another node", async (code) => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  await cluster.clock.settle(client.store.write(set("a")));
  const refuse = new AspenError(code, "a stored row cannot be decoded");
  cluster.faultOf = (_request, nodeId) => (nodeId === 1 ? { refuse } : undefined);
  const { entry } = await cluster.clock.settle(client.store.get({ key: "a" }));
  expect(entry?.key).toBe("a");
  expect(cluster.seenOf("get")).toHaveLength(2);
});

test("a read fails with the fault after every node was asked once", async () => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  cluster.faultOf = ({ kind }) => (kind === "get" ? { refuse: new AspenError("corrupt", "damaged") } : undefined);
  await expect(cluster.clock.settle(client.store.get({ key: "a" }))).rejects.toMatchObject({ code: "corrupt" });
  expect(new Set(cluster.seenOf("get").map(({ nodeId }) => nodeId))).toEqual(new Set([1, 2, 3]));
  expect(cluster.seenOf("get")).toHaveLength(3);
});

test("a change of a document goes to every node before it fails", async () => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  cluster.faultOf = ({ kind }) =>
    kind === "writeDocument" ? { refuse: new AspenError("disk_full", "full") } : undefined;
  const change = client.documents.open("notes").put("title", "Trees");
  await expect(cluster.clock.settle(change)).rejects.toMatchObject({ code: "disk_full" });
  expect(new Set(cluster.seenOf("writeDocument").map(({ nodeId }) => nodeId))).toEqual(new Set([1, 2, 3]));
  expect(cluster.seenOf("writeDocument")).toHaveLength(3);
});

test("a write that ends in a fault is not sent again", async () => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  cluster.faultOf = ({ kind }) => (kind === "write" ? { refuse: new AspenError("internal", "a bug") } : undefined);
  await expect(cluster.clock.settle(client.store.write(set("a")))).rejects.toMatchObject({ code: "internal" });
  expect(cluster.seenOf("write")).toHaveLength(1);
});
