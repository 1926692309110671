import type { PeerId } from "@aspenjs/ports";
import type { ClusterMessage } from "@aspenjs/protocol/internal";

/**
 * Whether an announcement shows that its sender is closing. An instance of release 0.4.0 does not send `announceClosing`,
 * so its own request to leave is the only sign.
 */
export function impliesClosing(
  { phase, node }: Extract<ClusterMessage, { readonly kind: "announceCopy" }>,
  sender: PeerId,
): boolean {
  return phase === "leaving" && node.peerId === sender;
}
