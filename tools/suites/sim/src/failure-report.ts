import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  createArtifact,
  parseArtifact,
  renderTimeline,
  shrinkRun,
  simulateRun,
  type ReplayableRun,
  type RunArtifact,
  type RunOptions,
  type RunReport,
  type TraceLine,
} from "@aspenjs/simulation";
import { withStateDisks, type StateKind } from "./state-directory.ts";

/** The folder for the artifacts, timelines and traces of runs. */
export const REPORT_FOLDER = "docs/simulations";
const SHRINK_RUNS_MAX = 150;

export interface TracedRun {
  readonly report: RunReport;
  readonly events: readonly TraceLine[];
  readonly durationMs: number;
  readonly stateKind: StateKind;
}

export function traceRun(options: RunOptions, stateKind: StateKind): Promise<TracedRun> {
  return withStateDisks(stateKind, async (environment) => {
    const events: TraceLine[] = [];
    const startMs = performance.now();
    const report = await simulateRun(options, { ...environment, onTraceLine: (line) => void events.push(line) });
    return { report, events, durationMs: Math.round(performance.now() - startMs), stateKind };
  });
}

/** Shrinks the failing run and writes its artifact. @returns the path of the artifact */
export async function reportFailure(options: RunOptions, stateKind: StateKind): Promise<string> {
  const simulate = (chosen: RunOptions) => withStateDisks(stateKind, (environment) => simulateRun(chosen, environment));
  const first = await simulate(options);
  if (first.violation === undefined) {
    console.log("the run passes in a new process, so it cannot be shrunk");
    return writeArtifact(await traceRun(options, stateKind));
  }
  const { report, runs } = await shrinkRun(first, {
    simulate,
    runsMax: SHRINK_RUNS_MAX,
  });
  console.log(
    `shrunk in ${runs} runs: from ${options.plan.length} to ${report.options.plan.length} faults, ` +
      `from ${options.clientCount} to ${report.options.clientCount} clients`,
  );
  return writeArtifact(await traceRun(report.options, stateKind));
}

/** Writes the artifact and a timeline. @returns the path of the artifact */
export function writeArtifact({ report, events, durationMs, stateKind }: TracedRun): string {
  const timestamp = new Date().toISOString();
  const artifact = createArtifact(report, {
    name: "cluster",
    commit: currentCommit(),
    timestamp,
    durationMs,
    stateKind,
    events,
    reproduce: `pnpm sim --replay ${REPORT_FOLDER}/<this file>`,
  });
  const path = join(REPORT_FOLDER, `${artifact.runId}.json`);
  mkdirSync(REPORT_FOLDER, { recursive: true });
  const reproduce = `pnpm sim --replay ${path}`;
  const whole: RunArtifact = { ...artifact, reproduce };
  writeFileSync(path, `${JSON.stringify(whole, undefined, 2)}\n`);
  const { seed, plan, chaosMs } = report.options;
  const facts = { seed, plan, chaosMs, violation: report.violation, reproduce };
  writeFileSync(join(REPORT_FOLDER, `${artifact.runId}.html`), renderTimeline(artifact.runId, events, facts));
  return path;
}

export function readArtifact(path: string): ReplayableRun {
  return parseArtifact(readFileSync(path, "utf8"));
}

function currentCommit(): string {
  try {
    const commit = execFileSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" }).trim();
    const isChanged = execFileSync("git", ["status", "--porcelain"], { encoding: "utf8" }).trim() !== "";
    return isChanged ? `${commit} with changes` : commit;
  } catch {
    return "unknown";
  }
}
