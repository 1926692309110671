import type { InstalledPrograms } from "../harness/installed-programs.ts";
import { cpuUsOf, untilIdle } from "../harness/process-usage.ts";
import type { Sample, Subject } from "./results.ts";
import type { Figure, Row, SystemName } from "./rows.ts";

export type Sizes = Readonly<Record<"seconds" | "keys" | "mebibytes" | "files", number>>;

/** One of the runs: what it is to measure, and where its figures go. */
export interface Run {
  readonly number: number;
  readonly rows: readonly Row[];
  /** The systems in the order of their turns, which differs from run to run. */
  readonly systems: readonly SystemName[];
  readonly sizes: Sizes;
  /** The URL of the module of Aspen's built client. */
  readonly clientUrl: string;
  /** The programs that run in place of those of the working tree. */
  readonly installed: InstalledPrograms | undefined;
  record(row: Row, subject: Subject, figure: Figure, measured: Pick<Sample, "value" | "p99Ms" | "serverCpuUs">): void;
  problem(row: Row, subject: Subject, message: string): void;
  progress(line: string): void;
}

/** Processes count as idle while together they use less than this share of one core. */
export const IDLE_CORE_SHARE = 0.15;
const IDLE_WINDOW_MS = 400;

/** A step that fails becomes a problem of its row, so that the other rows are still measured. */
export async function attempt(run: Run, row: Row, subject: Subject, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    run.problem(row, subject, `not measured: ${String(error)}`);
  }
}

/** Waits, for a limited time, until the work that a load has left behind is done. */
export function untilSettled(pids: readonly number[], waitMsMax: number): Promise<void> {
  const idleness = { coreShare: IDLE_CORE_SHARE, windowMs: IDLE_WINDOW_MS, windowsMax: waitMsMax / IDLE_WINDOW_MS };
  return untilIdle(() => cpuUsOf(pids), idleness);
}
