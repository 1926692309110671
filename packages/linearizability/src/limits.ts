import { assert } from "./assert.ts";

/** Defaults of the bounds in `CheckOptions`. */
export const limits = {
  /** The most calls of the model for one independent part of the history. Beyond that, the verdict is `undecided`. */
  stepsMax: 20_000_000,
  /**
   * The most search configurations to remember for one independent part, at about 100 bytes each. Beyond that, the
   * verdict is `undecided`.
   */
  configurationsMax: 4_000_000,
  /**
   * The most calls of the model for making a violation smaller. Beyond that, it is reported as small as it is by then.
   */
  shrinkStepsMax: 2_000_000,
} as const;

assert(limits.configurationsMax <= limits.stepsMax, "each configuration costs at least one step");
