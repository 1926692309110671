import { identify } from "@libp2p/identify";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createLibp2p } from "libp2p";
import { expect, onTestFinished, test } from "vitest";
import { PrivateDocumentGossip } from "../src/libp2p/private-gossip.ts";
import { until } from "./gossiping-peer.ts";
import { documentKey } from "./sample-documents.ts";

const DOCUMENT = documentKey.id;

async function startPeer(mayTakePart: () => boolean) {
  const gossip = new PrivateDocumentGossip(mayTakePart);
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify(), gossip: gossip.service },
  });
  onTestFinished(() => node.stop());
  const heard: (number | undefined)[] = [];
  gossip.join(DOCUMENT, ([first]) => {
    heard.push(first);
    return "news";
  });
  return { node, gossip, heard, service: node.services.gossip };
}

test("DY7: a peer takes part from when it may until it may not, over one connection", async () => {
  let isAllowed = false;
  const [host, guest] = [await startPeer(() => isAllowed), await startPeer(() => true)];
  await guest.node.dial(host.node.getMultiaddrs());
  const [topic = ""] = host.service.getTopics();
  expect(topic).not.toContain(DOCUMENT);
  await until(() => [host, guest].every(({ service }) => service.getSubscribers(topic).length === 1));
  let count = 0;
  const isSent = (first: number): Promise<boolean> =>
    host.service.publish(topic, Buffer.from([first, ...Buffer.from(String((count += 1)))])).then(
      () => true,
      () => false,
    );
  expect([await isSent(1), host.gossip.peersOf(DOCUMENT)]).toEqual([false, []]);

  isAllowed = true;
  await until(() => isSent(2));
  guest.gossip.publish(DOCUMENT, Uint8Array.of(3));
  await until(() => guest.heard.length > 0 && host.heard.length > 0);
  expect([guest.heard, host.heard]).toEqual([[2], [3]]);

  isAllowed = false;
  await until(async () => !(await isSent(4)));

  isAllowed = true;
  await guest.node.stop();
  await until(() => host.gossip.peersOf(DOCUMENT).length === 0);
  // Its node does not run any more.
  guest.gossip.join(DOCUMENT, () => "news")();
});
