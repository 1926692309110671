import { identify } from "@libp2p/identify";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { createLibp2p } from "libp2p";
import { onTestFinished, vi } from "vitest";
import type { SharedDocument } from "../src/document/shared-document.ts";
import { DocumentGossip, documentGossipsub } from "../src/libp2p/document-gossip.ts";
import { DocumentSync } from "../src/sync/document-sync.ts";

/** A limit for what hangs, just below that of the tests. */
export const WAIT = { timeout: 170_000, interval: 20 };
const DIALS_PER_SECOND = 100;

const clock = createVirtualClock();
const network = createMemoryNetwork({ clock, random: new SeededRandom(1) });

/** The transport has no connections, so that gossip alone carries the changes. */
export async function createGossipingPeer(name: string, document: SharedDocument) {
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionManager: { inboundConnectionThreshold: DIALS_PER_SECOND },
    // It closes a connection whose ping is late on a busy machine, and nothing here would dial again.
    connectionMonitor: { enabled: false },
    services: { identify: identify(), gossip: documentGossipsub() },
  });
  onTestFinished(() => node.stop());
  const transport = network.createTransport(name, { gate: { mayConnect: () => true, mayUse: () => true } });
  const sync = new DocumentSync({ transport, clock, random: new SeededRandom(1) });
  sync.add(document, { gossip: new DocumentGossip(node.services.gossip) });
  return { node, sync };
}

/** Lets time pass for documents, and for libp2p, which has real clocks, until the condition holds. */
export async function until(isTrue: () => boolean | Promise<boolean>): Promise<void> {
  await vi.waitUntil(() => clock.advance(1_000).then(isTrue), WAIT);
}

type Node = Awaited<ReturnType<typeof createGossipingPeer>>["node"];

/** Resolves when each of the two has the other's subscription, so that the streams of both directions are open. */
export async function connect(node: Node, hub: Node): Promise<void> {
  await node.dial(hub.getMultiaddrs());
  const knows = ({ services: { gossip } }: Node, { peerId }: Node): boolean =>
    gossip.getTopics().some((topic) => gossip.getSubscribers(topic).some((other) => other.equals(peerId)));
  await until(() => knows(node, hub) && knows(hub, node));
}
