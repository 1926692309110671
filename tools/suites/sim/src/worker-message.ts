import type { RunChoices, RunMetrics, Violation } from "@aspenjs/simulation";
import type { StateKind } from "./state-directory.ts";
import type { SuiteName } from "./suites.ts";

/** The checker name under which a difference between two runs of one seed is reported. */
export const DETERMINISM = "determinism";

/** The message that asks a worker process to simulate one seed. */
export interface SeedRequest {
  readonly seed: number;
  readonly choices: RunChoices;
  /** Simulate the seed twice and compare the traces. */
  readonly isTwice: boolean;
  readonly stateKind: StateKind;
  /** Selects another simulation than the general one. `choices` and `stateKind` then do not apply. */
  readonly suite?: SuiteName | undefined;
}

export interface SeedResult {
  readonly seed: number;
  readonly violation: Violation | undefined;
  /** What happened in the run. Only the general simulation reports this. */
  readonly metrics?: RunMetrics;
  /** How often each event happened. Only the simulations in `SUITES` report this. */
  readonly counts?: Readonly<Record<string, number>>;
  readonly traceHash: string;
  /** The CPU time that simulating the seed took. */
  readonly cpuMs: number;
}

/** The simulation itself failed, which says nothing about the cluster. */
export interface SeedCrash {
  readonly seed: number;
  /** The text of the error, including its stack. */
  readonly error: string;
}

/** The message with which a worker process answers each request. */
export type WorkerMessage =
  | { readonly kind: "simulated"; readonly result: SeedResult }
  | { readonly kind: "crashed"; readonly crash: SeedCrash };
