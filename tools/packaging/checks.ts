/** How `check-packages.ts` runs its checks and reports them. */
import { runCommand, type CommandOptions } from "../support/helpers/run-command.ts";

// `--prefer-offline` is left out, because a cached list of versions may lack the one that a newer dependency requires.
export const NPM_FLAGS = ["--no-audit", "--no-fund", "--loglevel=error"];
/** This limit is generous, because it should catch only a program that hangs. */
export const PROGRAM_TIMEOUT_MS = 180_000;

let failedCount = 0;

export function failedChecks(): number {
  return failedCount;
}

/** Runs a command, records its result as a check, and returns whether it succeeded. */
export async function check(
  title: string,
  command: string,
  commandArguments: readonly string[],
  options: CommandOptions & { readonly cwd: string },
): Promise<boolean> {
  const outcome = await runCommand(command, commandArguments, options);
  if (outcome.exitCode === 0) return record(title, []);
  const ending = outcome.hasTimedOut
    ? "still running at its time limit"
    : `ended with ${outcome.exitCode ?? "a signal"}`;
  return record(title, [ending, outcome.output.trim()]);
}

/** Prints the result of a check, counts it if it failed, and returns whether it passed. */
export function record(title: string, problems: readonly string[]): boolean {
  const seconds = `${Math.round(process.uptime())} s`.padStart(6);
  console.log(`${problems.length === 0 ? "ok    " : "FAILED"} ${seconds}  ${title}`);
  for (const problem of problems) console.log(problem.replaceAll(/^/gm, "        "));
  if (problems.length > 0) failedCount += 1;
  return problems.length === 0;
}

/** Like `Promise.all`, but rejects only after all have settled, so that cleanup does not disturb a running check. */
export async function allOf(running: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(running);
  await Promise.all(running);
}
