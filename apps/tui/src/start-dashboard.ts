/** Checks the terminal and prepares the process, before anything large is loaded. */
import { setFlagsFromString } from "node:v8";
import { UsageError } from "@aspenjs/operator/internal";
import type { DashboardOptions } from "./run-dashboard.ts";

/**
 * V8 flags that keep the dashboard small. By default V8 reserves tens of megabytes for programs that allocate more than
 * this one, and its optimizing compilers cost more memory and CPU time than they save here.
 */
const MEMORY_FLAGS = ["--optimize-for-size", "--max-lazy", "--no-opt", "--no-maglev"];

/** Resolves when the user has quit. @throws UsageError if there is no terminal or no ticket */
export async function startDashboard(options: DashboardOptions): Promise<void> {
  assertTerminal();
  for (const flag of MEMORY_FLAGS) setFlagsFromString(flag);
  const { runDashboard } = await import("./run-dashboard.ts");
  await runDashboard(options);
}

function assertTerminal(): void {
  const { stdin, stdout, env } = process;
  if (!stdin.isTTY || !stdout.isTTY) {
    throw new UsageError('the dashboard needs a terminal; for scripts there is "aspen cluster status -o json"');
  }
  if (env["TERM"] === "dumb") throw new UsageError("this terminal cannot move its cursor (TERM=dumb)");
}
