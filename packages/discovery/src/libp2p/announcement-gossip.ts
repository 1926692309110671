/**
 * Announcements over gossipsub. Each reaches all nodes of the DHT, although every node passes it on to a few
 * others only (SPEC.md, DT4 and DT5).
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

/** An honest node does not pass these on. */
const WRONG: ReadonlySet<string> = new Set(["oversized", "malformed", "forged"]);

/** Release 0.2.0 stops listening to a node that sends a larger frame. */
const SENT_FRAME_BYTES_MAX = 4_096;
/** Release 0.2.0 sends all announcements that a node asks for in one frame. The book checks the size of each. */
const RECEIVED_FRAME_BYTES_MAX = limits.peersMax * limits.announcementBytesMax;

const topicOf = (clusterId: string): string => `/aspen/${clusterId}/announcements/1`;

/** The service of libp2p. */
export function announcementGossip(clusterId: string): (components: GossipSubComponents) => GossipSub {
  const create = gossipsub({
    allowedTopics: [topicOf(clusterId)],
    fallbackToFloodsub: false,
    // The author has signed the announcement itself. So equal ones of two peers are one message.
    globalSignaturePolicy: StrictNoSign,
    maxInboundDataLength: RECEIVED_FRAME_BYTES_MAX,
    maxOutboundBufferSize: limits.gossipBufferBytesMax,
    // By default, nodes behind one IP address do not hear from each other when there are more than ten of them.
    scoreParams: { IPColocationFactorWeight: 0 },
    // By default, an announcement is offered to a quarter of the peers at a time, and only three times: some never get it.
    gossipFactor: 1,
  });
  return (components) => boundGossipFrames(create(components), SENT_FRAME_BYTES_MAX);
}

export class AnnouncementGossip {
  readonly #service: GossipSub;
  readonly #topic: string;
  /** The last announcement that a peer has taken. */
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

  /** Rejects while no peer is there to take it. */
  async publish(announcement: Uint8Array): Promise<void> {
    if (Buffer.compare(this.#published, announcement) === 0) return;
    await this.#service.publish(this.#topic, announcement);
    this.#published = announcement;
  }
}
