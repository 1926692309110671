import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";

/**
 * The result of contacting a peer:
 * - `answering`: the node answers
 * - `refused`: its machine answers that no process listens on the port
 * - `silent`: no response. The machine is off or disconnected, or the process hangs; these look the same from outside
 * - `unknown`: no attempt yet, or one that failed for another reason
 */
export const PEER_CONTACTS = ["unknown", "answering", "refused", "silent"] as const;
/** Whether a node reaches a peer, and if not, why. {@link PEER_CONTACTS} explains each value. */
export type PeerContact = (typeof PEER_CONTACTS)[number];

/** System error codes of a machine that answers, but has no process listening on the port. */
const REFUSALS: ReadonlySet<string> = new Set(["ECONNREFUSED"]);
/** System error codes when the machine does not answer or cannot be reached. */
const SILENCES: ReadonlySet<string> = new Set(["ETIMEDOUT", "EHOSTUNREACH", "EHOSTDOWN", "ENETUNREACH"]);
/**
 * The most nested errors to inspect. It is ample, because a dial fails for a few reasons, each wrapped in a few layers.
 */
const ERRORS_MAX = 64;

/** Classifies a failed dial by its error. */
export function contactOfFailure(failure: unknown): Exclude<PeerContact, "answering"> {
  const errors = errorsWithin(failure);
  const hasCode = (codes: ReadonlySet<string>): boolean =>
    errors.some((error) => "code" in error && typeof error.code === "string" && codes.has(error.code));
  if (hasCode(REFUSALS)) return "refused";
  const isLate = errors.some((error) => AspenError.isCode(error, "timeout"));
  return isLate || hasCode(SILENCES) ? "silent" : "unknown";
}

/** The error, its causes and the members of aggregate errors among them. */
function errorsWithin(failure: unknown): readonly Error[] {
  const errors: Error[] = [];
  const waiting = [failure];
  while (waiting.length > 0 && errors.length < ERRORS_MAX) {
    const error = waiting.shift();
    if (!isError(error)) continue;
    errors.push(error);
    waiting.push(error.cause, ...(error instanceof AggregateError ? (error.errors as unknown[]) : []));
  }
  return errors;
}
