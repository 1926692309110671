import { AspenError, type ErrorDetails } from "@aspenjs/runtime";

/**
 * The error for a failed TLS handshake. A node of release 0.1.0 accepts only libp2p connections, and so fails every such
 * handshake. The error is retryable, because a current node that is stopping or overloaded fails it in the same way.
 */
export function handshakeError(address: string, advice: string, details: ErrorDetails): AspenError {
  const message = `the TLS handshake with ${address} failed. A node of release 0.1.0 needs libp2p, ${advice}`;
  return new AspenError("unavailable", message, { details });
}
