import { AspenError } from "@aspenjs/api";

/** Aborted by Ctrl-C, so that an offline command can remove what it has staged. A second signal ends the process at once. */
export function interruptionSignal(outcome: string): AbortSignal {
  const interruption = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(name, () => interruption.abort(new AspenError("shutting_down", `interrupted by ${name}: ${outcome}`)));
  }
  return interruption.signal;
}
