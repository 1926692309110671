/**
 * The build of this package substitutes this file for the transport's `libp2p-node.ts`, which handles the addresses
 * that plain TLS cannot dial. Here every such dial fails, with advice to use the full package.
 */
import { AspenError } from "@aspenjs/runtime";
import type { SessionBackend } from "@aspenjs/transport";
import { withoutToken } from "@aspenjs/runtime/internal";

const ADVICE = 'which @aspenjs/connect does not contain: use the full package, "aspen" or "@aspenjs/client"';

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
  return new AspenError("unsupported", `${address} needs libp2p, ${ADVICE}`, { details });
}
