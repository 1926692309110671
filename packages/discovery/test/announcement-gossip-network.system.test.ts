/** Gossip in the DHT's network, on real sockets of the loopback interface. */
import { randomBytes } from "node:crypto";
import { SigningKey } from "@aspenjs/protocol";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { expect, onTestFinished, test } from "vitest";
import { AnnouncementBook, type Reception } from "../src/announcements/announcement-book.ts";
import { signAnnouncement } from "../src/announcements/announcement.ts";
import { DhtNode } from "../src/libp2p/dht-node.ts";
import { limits } from "../src/limits.ts";
import { createFastClock } from "./fast-clock.ts";
import { succeeds, until } from "./until.ts";

const clock = createFastClock();
const clusterId = "c1";
const networkKey = randomBytes(32);
const isRefused = ({ kind }: Reception): boolean => kind === "refused";

async function startNode(entrance?: string) {
  const { privateKey, peerId } = await generateIdentity();
  const book = new AnnouncementBook({ clusterId, clock });
  const received: Reception[] = [];
  const onGossip = (bytes: Uint8Array): Reception => {
    const reception = book.receive(bytes);
    received.push(reception);
    return reception;
  };
  // Only the hub listens, or the DHT would connect the others to each other.
  const listen = entrance === undefined ? ["/ip4/127.0.0.1/tcp/0"] : [];
  const node = await DhtNode.start({ privateKey, clusterId, networkKey, listen, onGossip });
  onTestFinished(() => node.stop());
  if (entrance !== undefined) await until(() => succeeds(node.connect(entrance, AbortSignal.timeout(10_000))));
  const key = SigningKey.fromIdentity(privateKey);
  let sequence = 0;
  /** Gossip does not reach a node that has just connected, and nothing tells when it does. */
  const announceUntil = async (hasArrived: () => boolean, cluster = clusterId): Promise<void> => {
    let nextMs = 0;
    await until(async () => {
      if (hasArrived()) return true;
      if (clock.nowMs() < nextMs) return false;
      sequence += 1;
      const statement = { sequence, expiresAtWallMs: clock.wallMs() + 60_000, addresses: ["/ip4/10.0.0.1/tcp/1"] };
      // Nodes refuse the announcements of an author that follow each other faster.
      const isSent = await succeeds(node.gossip(signAnnouncement(statement, key, cluster)));
      if (isSent) nextMs = clock.nowMs() + limits.authorPeriodMs;
      return false;
    });
  };
  const knows = (other: { readonly peerId: string }): boolean => book.get(other.peerId) !== undefined;
  return { peerId, received, announceUntil, knows, address: node.addresses[0] ?? "" };
}

test("DT4, DT5: an announcement reaches nodes that its author is not connected to, and a forged one is not passed on", async () => {
  const hub = await startNode();
  const [left, right] = [await startNode(hub.address), await startNode(hub.address)];
  await left.announceUntil(() => right.knows(left));
  await right.announceUntil(() => hub.received.some(isRefused), "another cluster");
  await right.announceUntil(() => left.knows(right));
  expect(left.received.filter(isRefused)).toEqual([]);
});

test("DT4: an announcement reaches 30 nodes that are connected to one of them only", async () => {
  const hub = await startNode();
  const others: Awaited<ReturnType<typeof startNode>>[] = [];
  // All at once, the handshakes of one process would wait for each other until their time is over.
  while (others.length < 30) others.push(await startNode(hub.address));
  const author = await startNode(hub.address);
  await hub.announceUntil(() => others.every((other) => other.knows(hub)));
  await author.announceUntil(() => hub.knows(author));
  // Most nodes hear of it with the next heartbeats of gossipsub, a second apart.
  await until(() => others.every((other) => other.knows(author)));
});
