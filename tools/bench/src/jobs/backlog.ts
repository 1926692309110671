/** Measures what workers cost when they start before many delayed jobs, due schedules, or jobs that will sleep. */
import { cpSync } from "node:fs";
import { ChildProgram } from "../harness/child-program.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { formatFigure, printTable, type Cell } from "../harness/table.ts";
import type { BacklogProgram, Figures, Sleeper } from "./backlog-program.ts";

type Task = (program: ChildProgram<BacklogProgram>) => Promise<Figures>;

const PROGRAM = new URL("backlog-program.ts", import.meta.url);
const TIMEOUT_MS = 1_200_000;
const COSTS = ["CPU ms", "MiB before", "most MiB"];

export async function measureBacklogs(projects: readonly string[], counts: readonly number[]): Promise<void> {
  const lines: Cell[][] = [];
  for (const hasIds of [false, true]) {
    for (const count of counts) {
      const fill: Task = (program) => program.call("fill", count, hasIds);
      for (const row of await measure(projects, fill, (program) => program.call("start"))) {
        lines.push([count, hasIds ? "yes" : "no", row.project, row.cpuMs, row.beforeMib, row.mostMib]);
      }
    }
  }
  printTable(["delayed jobs", "with ids", "project", ...COSTS], lines);
}

export async function measureSchedules(projects: readonly string[], counts: readonly number[]): Promise<void> {
  const lines: Cell[][] = [];
  for (const count of counts) {
    const define: Task = (program) => program.call("define", count);
    for (const row of await measure(projects, define, (program) => program.call("runSchedules", count))) {
      lines.push([count, row.project, formatFigure(row.seconds), row.cpuMs, row.beforeMib, row.mostMib]);
    }
  }
  printTable(["due schedules", "project", "s until all have run", ...COSTS], lines);
}

export async function measureSleepers(
  projects: readonly string[],
  counts: readonly number[],
  sleeper: Sleeper,
): Promise<void> {
  const lines: Cell[][] = [];
  for (const count of counts) {
    const fill: Task = (program) => program.call("fillWaiting", count);
    for (const row of await measure(projects, fill, (program) => program.call("runSleepers", count, sleeper))) {
      lines.push([count, row.project, formatFigure(row.seconds), row.cpuMs, row.beforeMib, row.mostMib]);
    }
  }
  printTable(["sleeping jobs", "project", "s until all have ended", ...COSTS], lines);
}

/**
 * Gives each project a new process and its own copy of the same data. The last project prepares the data, so it must be
 * the oldest release.
 */
async function measure(projects: readonly string[], preparation: Task, task: Task) {
  const original = new TemporaryDirectory();
  await run(projects.at(-1) ?? "", original.path, preparation);
  const rows = [];
  for (const project of projects) {
    const copy = new TemporaryDirectory();
    cpSync(original.path, copy.path, { recursive: true });
    rows.push({ project, ...(await run(project, copy.path, task)) });
    console.error(JSON.stringify(rows.at(-1)));
    copy.remove();
  }
  original.remove();
  return rows;
}

async function run(project: string, directory: string, task: Task): Promise<Figures> {
  await using program = new ChildProgram<BacklogProgram>(PROGRAM, [project, directory], { timeoutMs: TIMEOUT_MS });
  return await task(program);
}
