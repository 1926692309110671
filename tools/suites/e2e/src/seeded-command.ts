/** Helpers for the commands that repeat an experiment with successive seeds, such as `pnpm tool bit-flips`. */
import { parseArgs } from "node:util";

const SEED_BOUND = 2 ** 31;

export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Reads `--seed` and the option that says how often to repeat. Exits if they are not whole numbers. */
export function seededRunOptions(countName: string, countDefault: number): { count: number; seed: number } {
  const { values } = parseArgs({ options: { [countName]: { type: "string" }, seed: { type: "string" } } });
  const count = Number(values[countName] ?? countDefault);
  const seed = Number(values["seed"] ?? Date.now() % SEED_BOUND);
  if (Number.isSafeInteger(count) && count > 0 && Number.isSafeInteger(seed) && seed >= 0) return { count, seed };
  print(`--${countName} takes a whole number from 1, and --seed one from 0`);
  return process.exit(2);
}

/** Returns a signal that Ctrl-C, SIGTERM or SIGHUP aborts. They no longer end the process, so it can clean up first. */
export function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(name, () => {
      if (!controller.signal.aborted) print("interrupted, cleaning up");
      controller.abort();
    });
  }
  return controller.signal;
}
