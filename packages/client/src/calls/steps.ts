import type { CallOptions } from "@aspenjs/api";
import type { Turn } from "../order/turn.ts";

/**
 * The key of the option that marks a request as a step of a call that the client has accepted. A step bypasses the limit
 * on concurrent calls, and is sent even while the client closes.
 */
const STEP: unique symbol = Symbol("step");

export interface Step {
  /** The call's place in the order of the client's calls, if it has one for all its steps. */
  readonly turn?: Turn;
  /** How long the call has waited before its first step. That time counts towards the deadline of each step. */
  readonly waitedMs?: number | undefined;
  /** Whether the call has given up waiting for its turn, and settles for stale data. */
  readonly isLate?: boolean;
}

export function asStep<Options extends CallOptions>(options: Options | undefined, step: Step = {}): Options {
  return { ...(options as Options), [STEP]: step };
}

export function stepOf(options: CallOptions | undefined): Step | undefined {
  return (options as { readonly [STEP]?: Step } | undefined)?.[STEP];
}
