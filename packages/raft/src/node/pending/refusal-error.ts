import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import type { Effect, RefusalReason } from "../../core/effect.ts";

const CODES: Readonly<Record<RefusalReason, ErrorCode>> = {
  not_leader: "not_leader",
  transferring: "unavailable",
  change_in_progress: "conflict",
  invalid_membership: "invalid_request",
  interrupted: "unavailable",
  overloaded: "resource_exhausted",
  not_a_voter: "invalid_request",
  already_initialized: "already_initialized",
};

/** The error that a refused caller gets. A refused request has not taken effect. */
export function refusalError(refused: Extract<Effect, { readonly kind: "refused" }>): AspenError {
  // Without a known leader the caller cannot be sent to another node, so the code is `unavailable` and not
  // `not_leader`.
  const isLeaderless = refused.reason === "not_leader" && refused.leader === undefined;
  return new AspenError(isLeaderless ? "unavailable" : CODES[refused.reason], refused.detail, {
    ...(refused.reason === "change_in_progress" ? { retryable: true } : {}),
    details: {
      outcome: "not_applied",
      reason: refused.reason,
      ...(refused.leader === undefined ? {} : { leader: refused.leader }),
    },
  });
}

/** Returns the error for a write whose entry another leader has overwritten, so that it never takes effect. */
export function supersededError(): AspenError {
  return new AspenError("unavailable", "another leader took over before this was committed", {
    details: { outcome: "not_applied" },
  });
}

/**
 * Returns the error for a write whose outcome this node cannot know, because a snapshot or another leader decides it.
 */
export function unknownOutcomeError(): AspenError {
  return new AspenError(
    "unavailable",
    "this node no longer leads, or received a snapshot: the outcome of the write is unknown",
    {
      details: { outcome: "unknown" },
    },
  );
}
