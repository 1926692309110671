import { YjsProvider } from "@aspenjs/docs-crdt/yjs";
import { expect, onTestFinished, test } from "vitest";
import { Awareness } from "y-protocols/awareness";
import { Doc } from "yjs";
import { MemoryCluster } from "./memory-cluster.ts";
import { startOutsidePeer } from "./outside-peer.ts";

test("DW2, DW3: the members pass awareness on to each other, also around a broken link", async () => {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  await cluster.form(1, 2, 3);
  const { documents } = await cluster.connect();
  await documents.create("notes");
  await cluster.pass(3_000);
  const join = async (name: string, nodeId: number) => {
    const peer = await startOutsidePeer(cluster, name, await documents.open("notes").createTicket());
    const doc = new Doc();
    onTestFinished(() => doc.destroy());
    const { awareness } = new YjsProvider(peer.document, "text", doc, { awareness: new Awareness(doc) });
    awareness.setLocalState({ name });
    await peer.syncWith(nodeId);
    await cluster.pass(200);
    const names = () => Array.from(awareness.getStates().values(), (state) => String(state["name"]));
    return { ...peer, awareness, seen: () => names().toSorted().join("") };
  };
  const [a, b, c] = [await join("a", 1), await join("b", 2), await join("c", 3)];
  expect([a.seen(), b.seen(), c.seen()]).toEqual(["abc", "abc", "abc"]);

  cluster.network.partition("peer-1", "peer-2", { how: "reset", direction: "both" });
  await cluster.pass(500);
  expect([a.seen(), b.seen(), c.seen()]).toEqual(["abc", "abc", "abc"]);
  cluster.network.healAll();
  await cluster.pass(3_000);

  await a.transport.stop();
  await cluster.pass(200);
  expect([b.seen(), c.seen()]).toEqual(["bc", "bc"]);
  await cluster.node(3).stop();
  await cluster.pass(200);
  expect([b.seen(), c.seen(), b.document.entryCount]).toEqual(["b", "c", 0]);
  await Promise.all([b.transport.stop(), c.transport.stop()]);
});
