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
  /** A duration of 0 means that there is nothing to undo. */
  readonly durationMsMin: number;
  readonly durationMsMax: number;
  /** How often it is drawn, compared with other faults. 0: it is scheduled in another way. */
  readonly weight: number;
  /** Injects the fault. `random` belongs to this one injection and chooses its target. */
  strike(target: FaultTarget, random: SeededRandom): FaultOutcome;
}

export const SKIPPED: FaultOutcome = { kind: "skipped" };

/** The `undos` end it, in their order. */
export function injected(text: string, ...undos: readonly Undo[]): FaultOutcome {
  if (undos.length === 0) return { kind: "injected", text };
  return { kind: "injected", text, undo: () => undos.forEach((undo) => undo()) };
}

/** For a fault without a duration. */
export const INSTANT = { durationMsMin: 0, durationMsMax: 0 };
