import type { TransactionCommand } from "@aspenjs/api";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Change, Ledger } from "./ledger.ts";
import type { Program } from "./program.ts";

/** Uses one primitive, and compares what it answers and what is committed with its guarantees. */
export interface Model {
  /** Changes of other keys are not passed to `onCommit`. */
  readonly prefixes: readonly string[];
  /** The events that it counts and that its checks depend on. A search over many seeds fails if one never happens. */
  readonly situations: readonly string[];
  /**
   * One use of the primitive. It may fail with an `AspenError`, or return `false` if it got nothing done. After the
   * faults it is repeated until it succeeds: by every program if the model has `pending`, and otherwise by one.
   */
  round(program: Program): Promise<boolean>;
  onCommit?(changes: readonly Change[]): void;
  /** For a transaction in the log whose compares did not hold. */
  onFailedTransaction?(command: TransactionCommand): void;
  /** What must still happen after the faults, while the programs run. `undefined`: nothing. */
  pending?(programs: readonly Program[]): string | undefined;
  /** When all programs have ended. */
  finish?(): void;
}

export const PROGRAM_FAULTS = ["pause", "cut", "lose-answers", "disconnect", "clock-jump", "kill"] as const;
export type ProgramFault = (typeof PROGRAM_FAULTS)[number];

export interface ModelTools {
  readonly ledger: Ledger;
  /** For choices that all programs share. */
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
  /** Waits about as long as between two rounds, so that faults also find a rarely used primitive in use. */
  readonly linger: (program: Program) => Promise<void>;
}
