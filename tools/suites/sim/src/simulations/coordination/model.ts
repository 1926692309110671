import type { TransactionCommand } from "@aspenjs/kv";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Change, Ledger } from "./ledger.ts";
import type { Program } from "./program.ts";

/**
 * The test of one primitive, such as locks. It uses the primitive, and checks answers and commits against its
 * guarantees.
 */
export interface Model {
  /** The key prefixes that the model follows. Changes of other keys are not passed to `onCommit`. */
  readonly prefixes: readonly string[];
  /** The names of the counted events that the checks depend on. A search over many seeds fails if one never happens. */
  readonly situations: readonly string[];
  /**
   * Uses the primitive once. It may fail with an `AspenError`, or return `false` if it got nothing done. After the
   * faults have ended it is repeated until it succeeds: by every program if the model has `pending`, and otherwise by
   * one program.
   */
  round(program: Program): Promise<boolean>;
  onCommit?(changes: readonly Change[]): void;
  /** Called for each transaction in the log whose comparisons did not hold. */
  onFailedTransaction?(command: TransactionCommand): void;
  /** Describes what must still happen after the faults have ended, or returns `undefined` if nothing is left. */
  pending?(programs: readonly Program[]): string | undefined;
  /** Makes the final checks, after all programs have ended. */
  finish?(): void;
}

export const PROGRAM_FAULTS = ["pause", "cut", "lose-answers", "disconnect", "clock-jump", "kill"] as const;
export type ProgramFault = (typeof PROGRAM_FAULTS)[number];

export interface ModelTools {
  readonly ledger: Ledger;
  /** The simulation's own time, which no fault changes. */
  readonly nowMs: () => number;
  /** The random generator for choices that apply to all programs. */
  readonly random: SeededRandom;
  /** Reports a violation under the model's name unless the guarantee holds. */
  readonly expect: (holds: boolean, problem: string) => void;
  /** Counts an event, to show what the runs have tested, and adds it to the trace. */
  readonly count: (event: string, detail?: string | number) => void;
  /**
   * Marks a moment at which a fault matters most, such as before a guarded write. Now and then one of these faults
   * strikes the program there, and lasts longer than its lease.
   */
  readonly riskFault: (program: Program, faults: readonly ProgramFault[]) => void;
  /**
   * Waits about as long as between two uses of the primitive, so that faults also hit a rare one while it is in use.
   */
  readonly linger: (program: Program) => Promise<void>;
}
