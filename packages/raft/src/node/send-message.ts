import type { NodeId, SendOutcome } from "@aspenjs/ports";
import type { Message } from "../core/message.ts";
import { encodeMessage, encodeMessagePieces } from "../wire/message-codec.ts";
import type { RaftNodeDeps } from "./raft-node-options.ts";

/**
 * Sends a Raft message. Appends may be large, so they go as bulk messages, which votes, heartbeats and answers
 * overtake. Otherwise an election could begin while they are under way.
 */
export function sendMessage(
  { transport, peers }: Pick<RaftNodeDeps<unknown>, "transport" | "peers">,
  protocol: string,
  to: NodeId,
  message: Message,
): SendOutcome {
  const peerId = peers.peerIdOf(to);
  if (peerId === undefined) return "not_connected";
  const hasEntries = message.kind === "appendRequest";
  if (!hasEntries || transport.sendBulk === undefined) return transport.send(peerId, protocol, encodeMessage(message));
  return transport.sendBulk(peerId, protocol, encodeMessagePieces(message));
}
