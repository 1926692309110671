/**
 * Reports a bug in Aspen, never an operating fault or bad input. Libraries do not catch it; the top-level program does,
 * and stops.
 */
export class AssertionFailure extends Error {
  override readonly name = "AssertionFailure";
}

/**
 * Throws if the condition is false, also in production. Check one condition per call, so that the message names the one
 * that failed.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionFailure(message);
}

/** Marks a branch that the types exclude. */
export function unreachable(value: never): never {
  throw new AssertionFailure(`unreachable: ${JSON.stringify(value)}`);
}
