/**
 * Spreads announcements over gossipsub. Each reaches all nodes of the DHT, although every node forwards it to only a
 * few others (DT4 of SPEC.md). Oversized, malformed and forged ones are rejected (DT5).
 */
import {
  gossipsub,
  StrictNoSign,
  TopicValidatorResult,
  type GossipSub,
  type GossipSubComponents,
} from "@libp2p/gossipsub";
import { boundGossipFrames } from "@aspenjs/codec/internal";
import type { Reception } from "../announcements/announcement-book.ts";
import { limits } from "../limits.ts";

/**
 * An announcement that is rejected for one of these reasons counts against its sender, because honest nodes validate
 * announcements before they forward them.
 */
const WRONG: ReadonlySet<string> = new Set(["oversized", "malformed", "forged"]);

/** A frame can have all announcements that a node asks for. The size of each one is checked when it is received. */
const FRAME_BYTES_MAX = limits.peersMax * limits.announcementBytesMax;

const topicOf = (clusterId: string): string => `/aspen/${clusterId}/announcements/1`;

/** Returns the factory of the libp2p gossipsub service that carries this cluster's announcements. */
export function announcementGossip(clusterId: string): (components: GossipSubComponents) => GossipSub {
  const create = gossipsub({
    allowedTopics: [topicOf(clusterId)],
    fallbackToFloodsub: false,
    // Messages need no signature, because announcements are signed. Equal messages of two peers then count as one.
    globalSignaturePolicy: StrictNoSign,
    maxInboundDataLength: FRAME_BYTES_MAX,
    maxOutboundBufferSize: limits.gossipBufferBytesMax,
    // By default, nodes behind one IP address do not hear from each other when there are more than ten of them.
    scoreParams: { IPColocationFactorWeight: 0 },
    // By default, an announcement is offered to a quarter of the peers at a time, and only three times: some never get it.
    gossipFactor: 1,
  });
  return (components) => boundGossipFrames(create(components), FRAME_BYTES_MAX);
}

export class AnnouncementGossip {
  readonly #service: GossipSub;
  readonly #topic: string;
  /** The last announcement that was published successfully, which is not published again. */
  #published: Uint8Array = new Uint8Array(0);

  constructor(service: GossipSub, clusterId: string, receive: (announcement: Uint8Array) => Reception) {
    this.#service = service;
    this.#topic = topicOf(clusterId);
    service.topicValidators.set(this.#topic, (_peer, { data }) => {
      const reception = receive(Uint8Array.from(data));
      if (reception.kind === "news") return TopicValidatorResult.Accept;
      const isWrong = reception.kind === "refused" && WRONG.has(reception.reason);
      return isWrong ? TopicValidatorResult.Reject : TopicValidatorResult.Ignore;
    });
    service.subscribe(this.#topic);
  }

  /** Publishes an announcement, unless it was the last one published. Rejects while no peer subscribes to the topic. */
  async publish(announcement: Uint8Array): Promise<void> {
    if (Buffer.compare(this.#published, announcement) === 0) return;
    await this.#service.publish(this.#topic, announcement);
    this.#published = announcement;
  }
}
