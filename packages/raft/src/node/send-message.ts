import type { PeerId, SendOutcome, Transport } from "@aspenjs/api";
import type { Message } from "../core/message.ts";
import { encodeMessage, encodeMessagePieces } from "../wire/message-codec.ts";

/**
 * Sends a Raft message. Appends may be large, so they go as bulk messages, which votes, heartbeats and answers
 * overtake. Otherwise an election could begin while they are under way.
 */
export function sendMessage(transport: Transport, peerId: PeerId, protocol: string, message: Message): SendOutcome {
  const hasEntries = message.kind === "appendRequest";
  if (!hasEntries || transport.sendBulk === undefined) return transport.send(peerId, protocol, encodeMessage(message));
  return transport.sendBulk(peerId, protocol, encodeMessagePieces(message));
}
