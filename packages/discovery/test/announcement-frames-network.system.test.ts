/** Announcements that gossipsub would put into one frame. */
import { randomBytes } from "node:crypto";
import { identify } from "@libp2p/identify";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createLibp2p } from "libp2p";
import { onTestFinished, test } from "vitest";
import { announcementGossip } from "../src/libp2p/announcement-gossip.ts";
import { until } from "./until.ts";

const TOPIC = "/aspen/c1/announcements/1";
const COUNT = 8;

async function startNode() {
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify(), gossip: announcementGossip("c1") },
  });
  onTestFinished(() => node.stop());
  node.services.gossip.subscribe(TOPIC);
  return node;
}

test("announcements that a node asks for at once all arrive", async () => {
  const [sender, receiver] = [await startNode(), await startNode()];
  let heard = 0;
  receiver.services.gossip.addEventListener("message", () => (heard += 1));
  await sender.dial(receiver.getMultiaddrs());
  const gossip = sender.services.gossip as unknown as { sendRpc(peer: string, rpc: object): boolean };
  const messages = Array.from({ length: COUNT }, () => ({ topic: TOPIC, data: randomBytes(3_200) }));
  // What gossipsub does when it is asked. It refuses until it has a stream to the peer.
  await until(() => gossip.sendRpc(receiver.peerId.toString(), { subscriptions: [], messages }));
  await until(() => heard === COUNT);
});
