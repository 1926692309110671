import { expect, test } from "vitest";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { connect, createGossipingPeer, until } from "./gossiping-peer.ts";

test("DY5: gossipsub carries changes to peers that are not connected to their author", async () => {
  const document = createMemoryDocument();
  const [middle, last] = [document.createTicket(), document.createTicket()].map((ticket) =>
    createMemoryDocument({ ticket }),
  );
  if (middle === undefined || last === undefined) throw new Error("there are two copies");
  const { node: hub } = await createGossipingPeer("hub", middle);
  for (const [name, copy] of [["first", document] as const, ["last", last] as const]) {
    const { node } = await createGossipingPeer(name, copy);
    await connect(node, hub);
  }
  // The hub passes a change on to its mesh. A peer that enters the mesh a moment later would never get it.
  const gossip = hub.services.gossip as typeof hub.services.gossip & { getMeshPeers(topic: string): string[] };
  await until(() => gossip.getTopics().every((topic) => gossip.getMeshPeers(topic).length === 2));
  const arrived = last.changes().next();
  await document.put("key", "value");
  await until(() => last.get("key") !== undefined);
  expect((await arrived).value?.entry.author).toBe(document.author);
});

test("a document can be closed after its libp2p node has stopped", async () => {
  const document = createMemoryDocument();
  const { node, sync } = await createGossipingPeer("stopped", document);
  await node.stop();
  sync.remove(document);
  expect(sync.documents).toEqual([]);
});
