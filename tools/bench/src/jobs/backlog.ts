/** Measures what workers cost when they start before many delayed jobs, due schedules, or jobs that will sleep. */
import { cpSync } from "node:fs";
import { ChildProgram } from "../harness/child-program.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { formatFigure, printTable, type Cell } from "../harness/table.ts";
import type { Figures, Order } from "./backlog-program.ts";

const TIMEOUT_MS = 1_200_000;

export async function measureBacklogs(projects: readonly string[], counts: readonly number[]): Promise<void> {
  const lines: Cell[][] = [];
  for (const hasIds of [false, true]) {
    for (const count of counts) {
      for (const row of await measure(projects, { kind: "fill", count, hasIds }, { kind: "start" })) {
        lines.push([count, hasIds ? "yes" : "no", row.project, row.cpuMs, row.beforeMib, row.mostMib]);
      }
    }
  }
  printTable(["delayed jobs", "with ids", "project", "CPU ms", "MiB before", "most MiB"], lines);
}

export async function measureSchedules(projects: readonly string[], counts: readonly number[]): Promise<void> {
  const lines: Cell[][] = [];
  for (const count of counts) {
    for (const row of await measure(projects, { kind: "define", count }, { kind: "runSchedules", count })) {
      lines.push([count, row.project, formatFigure(row.seconds), row.cpuMs, row.beforeMib, row.mostMib]);
    }
  }
  printTable(["due schedules", "project", "s until all have run", "CPU ms", "MiB before", "most MiB"], lines);
}

export async function measureSleepers(
  projects: readonly string[],
  counts: readonly number[],
  handler: { readonly sleepMs: number; readonly hasStep: boolean },
): Promise<void> {
  const lines: Cell[][] = [];
  for (const count of counts) {
    for (const row of await measure(
      projects,
      { kind: "fillWaiting", count },
      { kind: "runSleepers", count, ...handler },
    )) {
      lines.push([count, row.project, formatFigure(row.seconds), row.cpuMs, row.beforeMib, row.mostMib]);
    }
  }
  printTable(["sleeping jobs", "project", "s until all have ended", "CPU ms", "MiB before", "most MiB"], lines);
}

/**
 * Gives each project a new process and its own copy of the same data. The last project prepares the data, so it must be
 * the oldest release.
 */
async function measure(
  projects: readonly string[],
  preparation: Order,
  order: Order,
): Promise<(Figures & { readonly project: string })[]> {
  const original = new TemporaryDirectory();
  await run(projects.at(-1) ?? "", original.path, preparation);
  const rows = [];
  for (const project of projects) {
    const copy = new TemporaryDirectory();
    cpSync(original.path, copy.path, { recursive: true });
    rows.push({ project, ...(await run(project, copy.path, order)) });
    console.error(JSON.stringify({ ...preparation, ...rows.at(-1) }));
    copy.remove();
  }
  original.remove();
  return rows;
}

async function run(project: string, directory: string, order: Order): Promise<Figures> {
  await using child = new ChildProgram<Order, Figures>(new URL("backlog-program.ts", import.meta.url), [
    project,
    directory,
  ]);
  return await child.ask(order, TIMEOUT_MS);
}
