import { AspenError } from "@aspenjs/runtime";

/**
 * Returns a signal that Ctrl-C aborts, so that an offline command can remove its staged files. A second Ctrl-C ends the
 * process at once.
 */
export function interruptionSignal(outcome: string): AbortSignal {
  const interruption = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(name, () => interruption.abort(new AspenError("shutting_down", `interrupted by ${name}: ${outcome}`)));
  }
  return interruption.signal;
}
