/** The parts of `handleUpgrade` that a lazy client needs before the node's code is loaded. */
import type { IncomingMessage } from "node:http";
import { Duplex } from "node:stream";
import { AspenError } from "@aspenjs/runtime";

const EXAMPLE = 'server.on("upgrade", (request, socket, head) => aspen.handleUpgrade(request, socket, head))';
const UNAVAILABLE = "HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";

/** Checks that the arguments are those of an HTTP server's `upgrade` event. @throws AspenError `invalid_request` */
export function assertUpgrade(
  socket: object,
  request: object,
  head: Uint8Array,
  surplus: readonly unknown[],
): asserts socket is Duplex {
  const isRequest = typeof (request as Partial<IncomingMessage> | undefined)?.headers === "object";
  if (!isRequest || !(socket instanceof Duplex) || !(head instanceof Uint8Array) || surplus.length > 0) {
    throw new AspenError("invalid_request", `handleUpgrade takes the three arguments of the event: ${EXAMPLE}`);
  }
}

export function rejectUpgrade(socket: Duplex): void {
  socket.end(UNAVAILABLE, () => socket.destroy());
}
