/**
 * The node's connections to other members, as its local callers use them. A member sees all of these callers as one
 * client. That is sound because each of them shows an administrator's ticket of this node, and because every release
 * with `open` announces the same features.
 *
 * Invariants
 * KLC2  Each hello on a borrowed connection is followed by the features, with no other request in between. A member of
 *       release 0.5.0 or earlier forgets the features at a hello, and the caller may die before it announces them.
 */
import { COMMAND_LEVEL_MAX, writeLevelFeatures } from "@aspenjs/kv/internal";
import type { Transport } from "@aspenjs/ports";
import { encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import { LARGE_VALUES, operationOf } from "@aspenjs/protocol/internal";
import { limits } from "../limits.ts";

export type BorrowedConnections = Pick<Transport, "request" | "openStream">;

/** A request begins with one byte each for the head of its row and its version. Decoding it would slow every write. */
export const TAG_OFFSET = 2;

export function borrowConnections(transport: BorrowedConnections): BorrowedConnections {
  const helloTag = operationOf("hello").tag;
  const deadlineMs = limits.clusterCallMs;
  const features = [LARGE_VALUES, ...writeLevelFeatures(COMMAND_LEVEL_MAX)];
  return {
    openStream: (...parameters) => transport.openStream(...parameters),
    request(peerId, protocol, body, options) {
      const response = transport.request(peerId, protocol, body, options);
      if (protocol !== PROTOCOL_IDS.client || body[TAG_OFFSET] !== helloTag) return response;
      const announcement = encodeClientCall({ deadlineMs, request: { kind: "exchangeFeatures", features } });
      // The caller makes the same request next, and handles its failure, such as the refusal by release 0.1.0.
      transport.request(peerId, protocol, announcement, { deadlineMs }).catch(() => {});
      return response;
    },
  };
}
