import type { PeerId, ProtocolHandlers, Transport, TransportStream } from "@aspenjs/ports";
import { PROTOCOL_IDS, protocolLimits } from "@aspenjs/protocol";
import { operationOf } from "@aspenjs/protocol/internal";
import type { Clock } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";

/** A request begins with one byte each for the head of its row and its version. Decoding it would slow every write. */
const TAG_OFFSET = 2;

/** The transport sends a body up to this size in one frame. */
const SHORT_BYTES_MAX = 65_536;

/** A forwarded write expires this much later than its caller's request, so that the caller gets its own timeout. */
const LATE_MS = 100;

/**
 * Passes the requests and streams of a local client on to a member, over the node's own connection. The
 * member sees all local clients as one, which is sound because each shows an administrator's ticket of this node.
 */
export function forwardingTo(
  transport: Pick<Transport, "request" | "openStream">,
  peerId: PeerId,
  protocol: string,
  clock: Pick<Clock, "nowMs">,
): ProtocolHandlers {
  const writeTags = protocol === PROTOCOL_IDS.client ? [operationOf("write").tag, operationOf("writeBatch").tag] : [];
  return {
    onRequest(incoming) {
      const { body, expiresAtMs } = incoming;
      // A short write leaves at once, and the leader cannot take it back. So it needs only a deadline, and is spared the
      // signal, which takes about 3 % of the CPU time of a put.
      if (
        expiresAtMs !== undefined &&
        body.byteLength <= SHORT_BYTES_MAX &&
        writeTags.includes(body[TAG_OFFSET] ?? -1)
      ) {
        return transport.request(peerId, protocol, body, {
          deadlineMs: Math.max(0, expiresAtMs - clock.nowMs()) + LATE_MS,
        });
      }
      // The request gets the longest possible deadline, because the signal aborts at the caller's real one.
      return transport.request(peerId, protocol, body, {
        deadlineMs: protocolLimits.deadlineMsMax,
        signal: incoming.signal,
      });
    },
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
