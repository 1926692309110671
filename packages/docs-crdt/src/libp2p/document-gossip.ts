/** Spreads the changes of documents over the gossipsub service of a libp2p node. */
import type { PeerId } from "@aspenjs/ports";
import { A_FUNCTION, aText, someBytes, withMethods } from "@aspenjs/runtime/internal";
import {
  gossipsub,
  StrictNoSign,
  TopicValidatorResult,
  type GossipSub,
  type GossipSubComponents,
  type GossipsubOpts,
} from "@libp2p/gossipsub";
import { boundGossipFrames } from "@aspenjs/codec/internal";
import type { KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import type { EntryGossip, GossipListener, GossipVerdict } from "../ports/entry-gossip.ts";

const SENT_FRAME_BYTES_MAX = 32_768;
/**
 * This limit is high because a plain gossipsub service sends all messages that a peer asks for in one frame. The size of
 * each message is checked when it is read.
 */
const RECEIVED_FRAME_BYTES_MAX = 4 * 1_048_576;
const BUFFER_BYTES_MAX = 1_048_576;
/** What one subscription counts against `maxTopicBytesPerPeer`: gossipsub charges the topic's name plus 1 KiB. */
const TOPIC_COST_BYTES_MAX = 2_048;

const RESULTS: Readonly<Record<GossipVerdict, TopicValidatorResult>> = {
  news: TopicValidatorResult.Accept,
  known: TopicValidatorResult.Ignore,
  invalid: TopicValidatorResult.Reject,
};

const A_SERVICE = withMethods("the gossipsub service of a libp2p node", "subscribe", "publish");
export const A_DOCUMENT_ID = aText();
export const A_MESSAGE = someBytes({ bytesMax: limits.gossipMessageBytesMax });

function topicOf(document: KeyId): string {
  A_DOCUMENT_ID(document, "document");
  return `/aspen/documents/${document}/1`;
}

/** Gossipsub as a service of libp2p, with bounds that suit documents. */
export function documentGossipsub(): (components: GossipSubComponents) => GossipSub {
  return (components) => createGossipsub(components, {});
}

export function createGossipsub(
  components: GossipSubComponents,
  scores: Partial<GossipsubOpts["scoreParams"]>,
): GossipSub {
  const create = gossipsub({
    fallbackToFloodsub: false,
    // Messages need no signature, because their entries are signed. Equal messages of two peers then count as one.
    globalSignaturePolicy: StrictNoSign,
    maxInboundDataLength: RECEIVED_FRAME_BYTES_MAX,
    // Without this limit, the messages queued for a slow peer could take any amount of memory.
    maxOutboundBufferSize: BUFFER_BYTES_MAX,
    // By default, the subscriptions of a peer to more than about 950 documents are ignored.
    maxTopicBytesPerPeer: limits.documentsMax * TOPIC_COST_BYTES_MAX,
    // By default, peers behind one IP address do not hear from each other when there are more than ten of them.
    scoreParams: { IPColocationFactorWeight: 0, ...scores },
    // By default, a change is announced to a quarter of the peers at a time, and only three times: some never hear of it.
    gossipFactor: 1,
  });
  return boundGossipFrames(create(components), SENT_FRAME_BYTES_MAX);
}

/** Sends the changes of documents to many peers at once, over the gossipsub service of a libp2p node. */
export class DocumentGossip implements EntryGossip {
  readonly #service: GossipSub;

  /** @param service of a started node, such as `node.services.gossip` */
  constructor(service: GossipSub) {
    A_SERVICE(service, "service");
    this.#service = service;
  }

  join(document: KeyId, onMessage: GossipListener): () => void {
    A_FUNCTION(onMessage, "onMessage");
    const topic = topicOf(document);
    this.#service.topicValidators.set(
      topic,
      (peer, { data }) => RESULTS[onMessage(Uint8Array.from(data), String(peer))],
    );
    this.#service.subscribe(topic);
    return () => {
      // A service that has stopped has left all topics, and throws.
      if (this.#service.getTopics().includes(topic)) this.#service.unsubscribe(topic);
      this.#service.topicValidators.delete(topic);
    };
  }

  publish(document: KeyId, message: Uint8Array): void {
    A_MESSAGE(message, "message");
    // A failure is ignored, because peers that miss the message get the change at their next synchronization. The
    // message is copied, because gossipsub keeps it for peers that ask for it later.
    this.#service.publish(topicOf(document), new Uint8Array(message)).catch(() => {});
  }

  peersOf(document: KeyId): readonly PeerId[] {
    return this.#service.getSubscribers(topicOf(document)).map(String);
  }
}
