import type { PeerId, ProtocolHandlers, TransportStream } from "@aspenjs/api";
import { protocolLimits } from "@aspenjs/protocol";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import type { BorrowedConnections } from "./borrowed-connections.ts";

/** Passes the requests and streams of a local client on to a member, over the node's own connection. */
export function forwardingTo(transport: BorrowedConnections, peerId: PeerId, protocol: string): ProtocolHandlers {
  return {
    // The request gets the longest possible deadline, because the signal aborts at the caller's real one.
    onRequest: ({ body, signal }) =>
      transport.request(peerId, protocol, body, { deadlineMs: protocolLimits.deadlineMsMax, signal }),
    async onStream(near) {
      const far = await transport.openStream(peerId, protocol, near.header, { deadlineMs: limits.clusterCallMs });
      try {
        await Promise.all([copy(near, far), copy(far, near)]);
      } catch (error) {
        far.abort(asAspenError(error));
        throw error;
      }
    },
  };
}

async function copy(from: TransportStream, to: TransportStream): Promise<void> {
  // The chunks are iterated by hand, because leaving a `for await` would abort the source with a different error than
  // the target's.
  const chunks = from[Symbol.asyncIterator]();
  for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) await to.write(next.value);
  await to.end();
}
