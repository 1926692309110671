import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { World } from "../cluster/world.ts";
import type { Operator } from "../operator/operator.ts";
import type { Workload } from "../workload/workload.ts";

export interface FaultTarget {
  readonly world: World;
  readonly workload: Workload;
  readonly operator: Operator;
}

/** Ends a fault. Has no effect if the fault has ended already. */
export type Undo = () => void;

export type FaultOutcome =
  | { readonly kind: "injected"; readonly text: string; readonly undo?: Undo }
  /** There was no suitable target, or the cluster must not lose more nodes. */
  | { readonly kind: "skipped" };

/** A kind of fault. */
export interface Fault {
  readonly name: string;
  /** The shortest duration of the fault. A duration of 0 means that there is nothing to undo. */
  readonly durationMsMin: number;
  readonly durationMsMax: number;
  /** How often the fault is drawn, relative to the others. A fault with weight 0 is scheduled in another way. */
  readonly weight: number;
  /** Injects the fault. `random` belongs to this one injection and chooses its target. */
  strike(target: FaultTarget, random: SeededRandom): FaultOutcome;
}

export const SKIPPED: FaultOutcome = { kind: "skipped" };

/** Returns the outcome of an injected fault. Ending the fault calls the `undos` in their order. */
export function injected(text: string, ...undos: readonly Undo[]): FaultOutcome {
  if (undos.length === 0) return { kind: "injected", text };
  return { kind: "injected", text, undo: () => undos.forEach((undo) => undo()) };
}

/** The durations of a fault that happens at one instant. */
export const INSTANT = { durationMsMin: 0, durationMsMax: 0 };
