/** Bursts that gossipsub would put into one frame, also with peers that run a plain gossipsub service. */
import { randomBytes } from "node:crypto";
import { boundGossipFrames } from "@aspenjs/codec/internal";
import { gossipsub, StrictNoSign } from "@libp2p/gossipsub";
import { RPC } from "@libp2p/gossipsub/message";
import { identify } from "@libp2p/identify";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createLibp2p } from "libp2p";
import { expect, onTestFinished, test, vi } from "vitest";
import { documentGossipsub } from "../src/libp2p/document-gossip.ts";
import { WAIT } from "./gossiping-peer.ts";

const TOPICS = Array.from({ length: 1_000 }, (_, number) => `/aspen/documents/${String(number).padStart(52, "0")}/1`);
const LAST_TOPIC = TOPICS.at(-1) ?? "";

const plain = (): ReturnType<typeof gossipsub> =>
  gossipsub({ fallbackToFloodsub: false, globalSignaturePolicy: StrictNoSign, maxInboundDataLength: 32_768 });

async function startPeer(service: ReturnType<typeof gossipsub>, topics: readonly string[]) {
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify(), gossip: service },
  });
  onTestFinished(() => node.stop());
  const { gossip } = node.services;
  for (const topic of topics) gossip.subscribe(topic);
  return { node, gossip };
}

test.each([
  [900, "at a peer that accepts only small frames", documentGossipsub, plain],
  [1_000, "from a peer that sends one large frame", plain, documentGossipsub],
])("the subscriptions to %i documents arrive %s", async (count, _direction, ofSender, ofReceiver) => {
  const [sender, receiver] = [await startPeer(ofSender(), TOPICS.slice(-count)), await startPeer(ofReceiver(), [])];
  await sender.node.dial(receiver.node.getMultiaddrs());
  await vi.waitUntil(() => receiver.gossip.getSubscribers(LAST_TOPIC).length === 1, WAIT);
});

test("a peer that falls behind loses messages, and hears later ones", async () => {
  const [sender, receiver] = [
    await startPeer(documentGossipsub(), [LAST_TOPIC]),
    await startPeer(documentGossipsub(), [LAST_TOPIC]),
  ];
  const heardLengths = new Set<number>();
  receiver.gossip.addEventListener("message", ({ detail }) => heardLengths.add(detail.data.byteLength));
  await sender.node.dial(receiver.node.getMultiaddrs());
  await vi.waitUntil(() => sender.gossip.getSubscribers(LAST_TOPIC).length === 1, WAIT);
  const publish = (byteLength: number) => sender.gossip.publish(LAST_TOPIC, randomBytes(byteLength));
  const publishUntilHeard = (byteLength: number) =>
    vi.waitUntil(() => publish(byteLength).then(() => heardLengths.has(byteLength)), WAIT);
  await publishUntilHeard(16);
  await Promise.all(Array.from({ length: 400 }, () => publish(12_000)));
  await publishUntilHeard(17);
});

test.each([4_096, 32_768])("frames of at most %i bytes say all that one large frame says", (frameBytesMax) => {
  const ids = (count: number): Uint8Array[] => Array.from({ length: count }, () => new Uint8Array(randomBytes(32)));
  const message = (byteLength: number) => ({ topic: "a", data: new Uint8Array(randomBytes(byteLength)) });
  const whole = RPC.decode(
    RPC.encode({
      subscriptions: TOPICS.map((topic) => ({ subscribe: true, topic })),
      messages: Array.from({ length: 40 }, (_, number) => message(100 * number)),
      control: {
        ihave: [1, 2_000, 3].map((count) => ({ topicID: `topic ${count}`, messageIDs: ids(count) })),
        iwant: [{ messageIDs: ids(2_000) }],
        graft: TOPICS.map((topicID) => ({ topicID })),
        prune: TOPICS.map((topicID) => ({ topicID, peers: [], backoff: 60 })),
        idontwant: [{ messageIDs: ids(2_000) }],
      },
    }),
  );
  const frames: Uint8Array[] = [];
  const stream = { push: (frame: Uint8Array) => void frames.push(frame) };
  boundGossipFrames({ streamsOutbound: new Map() }, frameBytesMax).streamsOutbound.set("peer", stream);
  stream.push(RPC.encode({ ...whole, messages: [message(frameBytesMax), ...whole.messages] }));
  expect(Math.max(...frames.map(({ byteLength }) => byteLength))).toBeLessThanOrEqual(frameBytesMax);
  expect(statementsOf(frames.map((frame) => RPC.decode(frame)))).toEqual(statementsOf([whole]));
});

function statementsOf(frames: readonly RPC[]) {
  const hex = (bytes: Uint8Array = new Uint8Array()): string => Buffer.from(bytes).toString("hex");
  const controls = frames.flatMap(({ control }) => control ?? []);
  return {
    subscriptions: frames.flatMap(({ subscriptions }) => subscriptions),
    messages: frames.flatMap(({ messages }) => messages.map(({ data }) => hex(data))),
    ihave: controls.flatMap(({ ihave }) =>
      ihave.flatMap(({ topicID, messageIDs }) => messageIDs.map((id) => `${topicID} ${hex(id)}`)),
    ),
    iwant: controls.flatMap(({ iwant }) => iwant.flatMap(({ messageIDs }) => messageIDs.map((id) => hex(id)))),
    idontwant: controls.flatMap(({ idontwant }) =>
      idontwant.flatMap(({ messageIDs }) => messageIDs.map((id) => hex(id))),
    ),
    graft: controls.flatMap(({ graft }) => graft),
    prune: controls.flatMap(({ prune }) => prune),
  };
}
