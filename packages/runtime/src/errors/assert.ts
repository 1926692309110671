import { HAS_ASSERTION_MESSAGES } from "#platform/assertion-messages";

const IN_PAGE = "a bug in Aspen; please report it with this stack, which shows the check that has failed";

/** A bug in Aspen, never an operating fault or bad input. Only the program catches it, and stops. */
export class AssertionFailure extends Error {
  override readonly name = "AssertionFailure";
}

/** Always on, in production too. Takes one condition per call, so that the message names the one that failed. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionFailure(HAS_ASSERTION_MESSAGES ? message : IN_PAGE);
}

/** Marks a branch that the types exclude. */
export function unreachable(value: never): never {
  throw new AssertionFailure(`unreachable: ${JSON.stringify(value)}`);
}
