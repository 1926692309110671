import { createContext, Script } from "node:vm";

const sandbox: { run: () => void } = { run: () => {} };
const context = createContext(sandbox);
const script = new Script("run()");

/**
 * Runs a function with a time limit: V8 stops it afterwards, even in an endless loop.
 * @returns whether it had to be stopped; its changes until then remain
 */
export function runWithin(timeoutMs: number, run: () => void): "ended" | "stopped" {
  sandbox.run = run;
  try {
    script.runInContext(context, { timeout: timeoutMs });
    return "ended";
  } catch (error) {
    if (isTimeout(error)) return "stopped";
    throw error;
  }
}

/** Recognises a timeout by its code, because the error comes from the `vm` context and fails `instanceof Error`. */
function isTimeout(error: unknown): boolean {
  return (
    typeof error === "object" && error !== null && "code" in error && error.code === "ERR_SCRIPT_EXECUTION_TIMEOUT"
  );
}
