/** Gossip in the DHT's network, on real sockets of the loopback interface. */
import { randomBytes } from "node:crypto";
import { SigningKey } from "@aspenjs/codec";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { expect, onTestFinished, test } from "vitest";
import { AnnouncementBook, type Reception } from "../src/announcements/announcement-book.ts";
import { signAnnouncement } from "../src/announcements/announcement.ts";
import { DhtNode } from "../src/libp2p/dht-node.ts";
import { elapsed } from "../src/testing/discovery-harness.ts";
import { createFastClock } from "./fast-clock.ts";

const clock = createFastClock();
const clusterId = "c1";
const networkKey = randomBytes(32);

async function startNode(entrance?: string) {
  const { privateKey, peerId } = await generateIdentity();
  const book = new AnnouncementBook({ clusterId, clock });
  const received: Reception[] = [];
  const onGossip = (bytes: Uint8Array): Reception => {
    const reception = book.receive(bytes);
    received.push(reception);
    return reception;
  };
  const listen = ["/ip4/127.0.0.1/tcp/0"];
  const node = await DhtNode.start({ privateKey, clusterId, networkKey, listen, onGossip });
  onTestFinished(() => node.stop());
  if (entrance !== undefined) await node.connect(entrance, AbortSignal.timeout(10_000));
  const signed = (cluster = clusterId, port = 1): Uint8Array =>
    signAnnouncement(
      { sequence: port, expiresAtWallMs: clock.wallMs() + 60_000, addresses: [`/ip4/10.0.0.1/tcp/${port}`] },
      SigningKey.fromIdentity(privateKey),
      cluster,
    );
  return { node, peerId, book, received, signed, address: node.addresses[0] ?? "" };
}

/** The nodes need a moment to learn who takes part. */
async function retried(attempt: () => Promise<boolean>): Promise<void> {
  for (let attempts = 0; attempts < 300; attempts += 1) {
    if (await attempt().catch(() => false)) return;
    await elapsed(clock, 200);
  }
  throw new Error("no attempt succeeded");
}

test("DT4, DT5: an announcement reaches nodes that its author is not connected to, and a forged one is not passed on", async () => {
  const hub = await startNode();
  const [left, right] = [await startNode(hub.address), await startNode(hub.address)];
  // Messages count once they have reached the hub, whose mesh has the other node by then.
  await retried(async () => {
    await left.node.gossip(left.signed(clusterId, left.received.length + hub.received.length + 1));
    return right.book.get(left.peerId) !== undefined;
  });
  await right.node.gossip(right.signed("another cluster"));
  await retried(async () => hub.received.some((reception) => reception.kind === "refused"));
  await right.node.gossip(right.signed());
  await retried(async () => left.book.get(right.peerId) !== undefined);
  expect(left.received.filter(({ kind }) => kind === "refused")).toEqual([]);
});

test("DT4: an announcement reaches 30 nodes that are connected to one of them only", async () => {
  const hub = await startNode();
  const others: Awaited<ReturnType<typeof startNode>>[] = [];
  // All at once, the handshakes of one process would wait for each other until their time is over.
  while (others.length < 30) others.push(await startNode(hub.address));
  const author = await startNode(hub.address);
  // The hub offers nothing to a node whose subscription it has not received yet.
  let sequence = 0;
  await retried(async () => {
    await hub.node.gossip(hub.signed(clusterId, (sequence += 1)));
    return others.every(({ book }) => book.get(hub.peerId) !== undefined);
  });
  await retried(async () => {
    await author.node.gossip(author.signed(clusterId, hub.received.length + 1));
    return hub.book.get(author.peerId) !== undefined;
  });
  const lacking = (): number => others.filter(({ book }) => book.get(author.peerId) === undefined).length;
  // Most nodes hear of it with the next heartbeats of gossipsub, a second apart.
  for (let pauses = 0; lacking() > 0 && pauses < 600; pauses += 1) {
    await new Promise((resolve) => {
      setTimeout(resolve, 100);
    });
  }
  expect(lacking()).toBe(0);
});
