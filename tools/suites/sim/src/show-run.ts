import {
  simulateRun,
  traceText,
  type ReplayableRun,
  type RunOptions,
  type RunReport,
  type TraceLine,
  type Violation,
} from "@aspenjs/simulation";
import { reportFailure, traceRun, writeArtifact } from "./failure-report.ts";
import { withStateDisks, type StateKind } from "./state-directory.ts";

export interface ShowRunOptions {
  readonly options: RunOptions;
  readonly stateKind: StateKind;
  readonly isTraced: boolean;
  /** Write an artifact and a timeline even if the run passes. */
  readonly isKept: boolean;
}

type Failure = Pick<Violation, "checker" | "message">;

/** Simulates one run and prints its result. @returns whether it passed */
export async function showRun({ options, stateKind, isTraced, isKept }: ShowRunOptions): Promise<boolean> {
  const run = await traceRun(options, stateKind);
  const { report, events, durationMs } = run;
  if (isTraced) for (const line of events) console.log(traceText(line));
  printMetrics(report, durationMs);
  if (isKept) console.log(`written: ${writeArtifact(run)}`);
  if (report.violation === undefined) return true;
  console.log(
    `\nVIOLATION after ${report.violation.atUs / 1_000} ms, ${report.violation.checker}: ${report.violation.message}`,
  );
  if (!isKept) console.log(`written: ${await reportFailure(options, stateKind)}`);
  return false;
}

/**
 * Repeats the run of an artifact with the same state kind.
 * @returns whether the trace and the result are the recorded ones
 */
export async function replayRun(
  { options, stateKind = "memory", violation: recorded, traceHash, commit }: ReplayableRun,
  isTraced: boolean,
): Promise<boolean> {
  const onTraceLine = isTraced ? (line: TraceLine) => console.log(traceText(line)) : undefined;
  const { violation, ...report } = await withStateDisks(stateKind, (environment) =>
    simulateRun(options, { ...environment, onTraceLine }),
  );
  console.log(violation === undefined ? "no violation" : `${violation.checker}: ${violation.message}`);
  const isSame = report.traceHash === traceHash;
  console.log(isSame ? "the trace is equal" : `the trace differs from that of commit ${commit}`);
  const isAsRecorded = isSame && violation?.checker === recorded?.checker && violation?.message === recorded?.message;
  console.log(replayText(isAsRecorded, violation, recorded));
  return isAsRecorded;
}

function replayText(isAsRecorded: boolean, actual: Failure | undefined, recorded: Failure | undefined): string {
  if (isAsRecorded) return actual === undefined ? "passed again as recorded" : "failed again as recorded";
  const before = recorded === undefined ? "passed" : `failed: ${recorded.checker}: ${recorded.message}`;
  return `the result is not as recorded; recorded: ${before}`;
}

function printMetrics({ metrics, traceHash }: RunReport, durationMs: number): void {
  console.log(JSON.stringify(metrics, undefined, 2));
  const factor = (metrics.virtualMs / Math.max(1, durationMs)).toFixed(0);
  console.log(`trace ${traceHash}`);
  console.log(`simulated ${metrics.virtualMs} ms in ${durationMs} ms, ${factor} times faster than real time`);
}
