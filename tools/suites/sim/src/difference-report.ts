import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { traceText, type RunOptions } from "@aspenjs/simulation";
import { REPORT_FOLDER, traceRun } from "./failure-report.ts";
import type { StateKind } from "./state-directory.ts";

/**
 * Runs a seed twice and writes both traces, after its runs have differed. That cannot be shrunk like a failure, because
 * neither run fails by itself.
 * @returns the paths of the traces
 */
export async function reportDifference(options: RunOptions, stateKind: StateKind): Promise<string> {
  const runs = [await traceRun(options, stateKind), await traceRun(options, stateKind)] as const;
  const traces = runs.map(({ events }) => events.map(traceText));
  mkdirSync(REPORT_FOLDER, { recursive: true });
  const stamp = new Date().toISOString().replaceAll(/[-:]/g, "").slice(0, 15).replace("T", "-");
  const paths = traces.map((lines, run) => {
    const path = join(REPORT_FOLDER, `determinism-seed${options.seed}-${stamp}-${run + 1}.trace`);
    writeFileSync(path, `${lines.join("\n")}\n`);
    return path;
  });
  const [left = [], right = []] = traces;
  const isSame = runs[0].report.traceHash === runs[1].report.traceHash;
  console.log(differenceText(left, right, isSame));
  return paths.join(" and ");
}

/** Describes the first difference between two traces. */
function differenceText(left: readonly string[], right: readonly string[], isSame: boolean): string {
  const length = Math.max(left.length, right.length);
  for (let line = 0; line < length; line += 1) {
    if (left[line] === right[line]) continue;
    const one = left[line] ?? "(end of trace)";
    const other = right[line] ?? "(end of trace)";
    return `the first difference is in line ${line + 1}:\n1: ${one}\n2: ${other}`;
  }
  if (isSame) return "these two runs are equal: the difference depends on earlier runs in the same process";
  return "all lines are equal: the runs differ in events that are not in the trace";
}
