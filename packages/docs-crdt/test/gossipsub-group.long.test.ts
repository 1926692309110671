import { test } from "vitest";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { connect, createGossipingPeer, until } from "./gossiping-peer.ts";

/** So many that gossipsub, by its defaults, leaves a part of them out. */
const PEERS = 40;
const CHANGES = 5;

test("DY5: changes reach 40 peers behind one address, which are connected to one of them", async () => {
  const document = createMemoryDocument();
  const copies = Array.from({ length: PEERS }, () => createMemoryDocument({ ticket: document.createTicket() }));
  const { node: hub } = await createGossipingPeer("hub", document);
  for (const [number, copy] of copies.entries()) {
    const { node } = await createGossipingPeer(`peer ${number}`, copy);
    await connect(node, hub);
  }
  for (let change = 0; change < CHANGES; change += 1) {
    const key = `key/${change}`;
    await copies[change]?.put(key, "value");
    // Most peers hear of a change with the next heartbeats of gossipsub, a second apart.
    await until(() => copies.every((copy) => copy.get(key) !== undefined));
  }
});
