import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Fault } from "./fault.ts";

/** A fault that is scheduled before the run. Removing one from a plan does not change the others. */
export interface PlannedFault {
  readonly atMs: number;
  readonly name: string;
  readonly durationMs: number;
  /** The seed of this one injection, which decides which target the fault hits. */
  readonly seed: number;
}

export interface FaultPlanOptions {
  readonly faults: readonly Fault[];
  readonly startMs: number;
  readonly endMs: number;
  /** The average time between two faults. */
  readonly pauseMs: number;
}

/** Draws a random sequence of faults by their weights. Faults with weight 0 are never drawn. */
export function drawFaultPlan(random: SeededRandom, options: FaultPlanOptions): readonly PlannedFault[] {
  const { startMs, endMs, pauseMs } = options;
  const faults = options.faults.filter(({ weight }) => weight > 0);
  const plan: PlannedFault[] = [];
  if (faults.length === 0) return plan;
  for (let atMs = startMs + random.below(pauseMs); atMs < endMs; atMs += 1 + random.below(2 * pauseMs)) {
    const fault = pickWeighted(random, faults);
    const durationMs = random.between(fault.durationMsMin, fault.durationMsMax);
    plan.push({ atMs, name: fault.name, durationMs, seed: random.below(2 ** 32) });
  }
  return plan;
}

function pickWeighted(random: SeededRandom, faults: readonly Fault[]): Fault {
  let drawn = random.below(faults.reduce((sum, { weight }) => sum + weight, 0));
  for (const fault of faults) {
    if (drawn < fault.weight) return fault;
    drawn -= fault.weight;
  }
  throw new RangeError("the drawn number is below the sum of the weights");
}
