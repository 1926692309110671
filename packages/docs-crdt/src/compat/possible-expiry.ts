import { AspenError } from "@aspenjs/runtime";
import { timeText } from "../document/held-back.ts";

/**
 * Adds to a peer's `not_found` error that the ticket may have expired by the peer's clock. Releases up to 0.3.0 give no
 * reason for this error, so a missing document cannot be told from an expired ticket.
 */
export function withPossibleExpiry(cause: AspenError, expiresAtMs: number): AspenError {
  const message = `${cause.message}; or its clock is past ${timeText(expiresAtMs)}, when the ticket of this copy expires`;
  return new AspenError("not_found", message, { cause, details: {} });
}
