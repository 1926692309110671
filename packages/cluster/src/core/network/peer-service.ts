import type { IncomingRequest, Transport } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import {
  decodeClusterMessage,
  encodeClusterMessageAnswer,
  mustDecodeRequest,
  type ClusterMessage,
  type ClusterMessageAnswerOf,
} from "@aspenjs/protocol/internal";

type Kind = ClusterMessage["kind"];
type OrVoid<Result> = [Result] extends [undefined] ? void : Result;
type PeerHandler<Message extends ClusterMessage> = (
  message: Message,
  incoming: Pick<IncomingRequest, "peerId" | "signal">,
) => ClusterMessageAnswerOf<Message> | Promise<OrVoid<ClusterMessageAnswerOf<Message>>>;

/** One handler for each of these kinds of message. A handler throws, or rejects, with `AspenError`. */
export type PeerHandlers<Kinds extends Kind = Kind> = {
  readonly [Each in Kinds]: PeerHandler<Extract<ClusterMessage, { readonly kind: Each }>>;
};

/** Answers other nodes over `/aspen/cluster/1`: everything that nodes ask of each other besides consensus. */
export function servePeers(transport: Pick<Transport, "handle">, handlers: PeerHandlers): void {
  transport.handle(PROTOCOL_IDS.cluster, {
    async onRequest(incoming) {
      const message = mustDecodeRequest("cluster", decodeClusterMessage, incoming.body);
      // The cast is safe, because the type `PeerHandlers` matches each handler with the message and the response of its
      // kind.
      const handler = handlers[message.kind] as PeerHandler<ClusterMessage>;
      return encodeClusterMessageAnswer(message.kind, await handler(message, incoming));
    },
  });
}
