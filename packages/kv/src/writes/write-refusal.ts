import { AspenError, type ErrorCode } from "@aspenjs/runtime";

/**
 * Why the state machine rejected a valid command. Only the state machine can decide this, since it depends on the
 * state. Part of the replicated state.
 */
export const WRITE_REFUSALS = [
  "leaseNotFound",
  "leaseExists",
  "tooManyLeases",
  "tooManyKeys",
  "resultTooLarge",
  "keyTooLarge",
  "notAnInteger",
] as const;
/** Why the state machine has rejected a write. Clients get it as an `AspenError`. */
export type WriteRefusal = (typeof WRITE_REFUSALS)[number];

const ERRORS: Readonly<Record<WriteRefusal, readonly [code: ErrorCode, message: string]>> = {
  leaseNotFound: ["not_found", "there is no such lease"],
  leaseExists: ["conflict", "there is a lease with this number"],
  tooManyLeases: ["resource_exhausted", "the store has the maximum number of leases"],
  tooManyKeys: ["batch_too_large", "too many keys for one command or one lease, so nothing was changed"],
  resultTooLarge: ["batch_too_large", "the result would be too large, so nothing was changed"],
  keyTooLarge: ["key_too_large", "a new key would be longer than 1,024 bytes, so nothing was changed"],
  notAnInteger: [
    "conflict",
    "the value to add to, or the sum, is not a safe integer in decimal digits, so nothing was changed",
  ],
};

/** The error that the caller of a rejected write receives. */
export function writeRefusalError(refusal: WriteRefusal): AspenError {
  const [code, message] = ERRORS[refusal];
  return new AspenError(code, message, { details: { outcome: "not_applied" } });
}
