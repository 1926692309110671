/**
 * The build of this package substitutes this file for the transport's `libp2p-node.ts`, which handles the addresses
 * that plain TLS cannot dial. Here every such dial fails, with advice to use the full package.
 */
import { AspenError } from "@aspenjs/runtime";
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
  // The error is retryable, because a current node that is stopping or overloaded fails a handshake as a node of
  // release 0.1.0 does.
  const message = `the TLS handshake with ${address} failed. A node of release 0.1.0 needs libp2p, ${ADVICE}`;
  return new AspenError("unavailable", message, { details });
}
