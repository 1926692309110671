/** The errors of the states `offline` and `failed`. Each says what to do. */
import { AspenError } from "@aspenjs/runtime";

const NEW_TICKET = "open the document with a new ticket";
const KEPT = "The changes of this copy are kept";

export function asAspenError(error: unknown): AspenError {
  if (error instanceof AspenError) return error;
  return new AspenError("internal", `the synchronization failed: ${String(error)}`, { cause: error });
}

export function closedError(): AspenError {
  return new AspenError("shutting_down", "the synchronization of the document is closed");
}

export function noPeersError(): AspenError {
  const remedy = `${NEW_TICKET} that names peers, or pass them as options.peers`;
  return new AspenError("invalid_request", `this copy knows no address of a peer: ${remedy}`);
}

export function unreachableError(cause: AspenError): AspenError {
  return new AspenError("unavailable", `no peer of the document can be reached: ${cause.message}`, { cause });
}

/**
 * Explains why a connected peer refuses to synchronize, and what to do.
 * @param renewal why renewing the ticket has failed, if it has
 */
export function refusedError(cause: AspenError, renewal?: { readonly cause: unknown }): AspenError {
  const { code, message, details } = cause;
  // Peers do not report faults of their own disks, so `disk_full` is about local storage, and is returned as it is.
  if (code === "disk_full") return cause;
  const explained = (text: string, reason?: string): AspenError =>
    new AspenError(code, `${text}. ${KEPT}`, { cause, ...renewal, details: reason === undefined ? {} : { reason } });
  const remedy = renewal === undefined ? NEW_TICKET : `renewing it failed with ${String(renewal.cause)}`;
  if (code === "forbidden") return explained(`the ticket was revoked (${message}): ${remedy}`, "revoked");
  if (details["reason"] === "expired") return explained(`${message}: ${remedy}`, "expired");
  if (details["reason"] === "missing") {
    return explained("the document was deleted, or its peers no longer share it", "deleted");
  }
  if (code !== "not_found") return explained(`a peer does not take the changes: ${message}`);
  return explained(`the ticket has expired, or the document was deleted (${message}): if it exists, ${NEW_TICKET}`);
}

export function replacedError(): AspenError {
  const message = "other nodes answer, and new tickets are for another document";
  return new AspenError("not_found", message, { details: { reason: "missing" } });
}

export function heldBackError(reasons: readonly string[]): AspenError {
  return new AspenError("conflict", `the copies stay different: ${reasons.join("; ")}`);
}
