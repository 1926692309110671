import type { RunChoices, RunMetrics, Violation } from "@aspenjs/simulation";
import type { StateKind } from "./state-directory.ts";
import type { SuiteName } from "./suites.ts";

/** The checker that compares two runs of one seed. */
export const DETERMINISM = "determinism";

/** To a worker. */
export interface SeedRequest {
  readonly seed: number;
  readonly choices: RunChoices;
  /** Simulate the seed twice and compare the traces. */
  readonly isTwice: boolean;
  readonly stateKind: StateKind;
  /** Another kind of run than the general one, to which `choices` and `stateKind` do not apply. */
  readonly suite?: SuiteName | undefined;
}

export interface SeedResult {
  readonly seed: number;
  readonly violation: Violation | undefined;
  /** Only a general run has these. */
  readonly metrics?: RunMetrics;
  /** Only a run of a suite has these. */
  readonly counts?: Readonly<Record<string, number>>;
  readonly traceHash: string;
  /** CPU time. */
  readonly cpuMs: number;
}

/** The simulation itself failed, which says nothing about the cluster. */
export interface SeedCrash {
  readonly seed: number;
  /** Includes the stack. */
  readonly error: string;
}

/** From a worker, one for each request. */
export type WorkerMessage =
  | { readonly kind: "simulated"; readonly result: SeedResult }
  | { readonly kind: "crashed"; readonly crash: SeedCrash };
