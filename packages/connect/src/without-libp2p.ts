/** The build puts this file in the place of `libp2p-node.ts` of the transport, which gets the dials that TLS cannot make. */
import { AspenError } from "@aspenjs/api";
import type { SessionBackend } from "@aspenjs/transport";
import { withoutToken } from "@aspenjs/runtime/internal";

const ADVICE = 'which @aspenjs/connect does not contain: use the full package, "aspen" or "@aspenjs/client"';
const PLAIN_TCP = /^\/(ip[46]|dns[46]?)\/[^/%]+\/tcp\/\d+(\/p2p\/[^/]+)?$/;

const backend: Pick<SessionBackend, "start" | "stop" | "dial"> = {
  start: () => Promise.resolve(),
  stop: () => Promise.resolve(),
  dial: (address) => Promise.reject(refusalOf(address)),
};

export function createLibp2pNode(): { readonly backend: typeof backend; attach(): void } {
  return { backend, attach: () => {} };
}

function refusalOf(address: string): AspenError {
  const details = { address: withoutToken(address) };
  if (!PLAIN_TCP.test(address)) return new AspenError("unsupported", `${address} needs libp2p, ${ADVICE}`, { details });
  // A node that stops or is overloaded ends a handshake in the same way, so the client has to try again.
  const message = `the TLS handshake with ${address} failed. A node of release 0.1.0 needs libp2p, ${ADVICE}`;
  return new AspenError("unavailable", message, { details });
}
