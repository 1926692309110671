import { readdirSync, readFileSync } from "node:fs";
import { setPriority } from "node:os";

/** The name of the threads on which V8 compiles code and collects garbage, as Node.js gives it. */
const ENGINE_THREAD = "V8Worker";
/** Gives these threads a third of the CPU share of a thread that answers calls. */
const NICENESS = 5;

/** On a busy machine, event loops come before the work that V8 does in the background. */
export function preferEventLoop(): void {
  // Only Linux has a priority for each thread.
  if (process.platform !== "linux") return;
  try {
    for (const thread of readdirSync("/proc/self/task")) {
      const name = readFileSync(`/proc/self/task/${thread}/comm`, "utf8").trim();
      if (name === ENGINE_THREAD) setPriority(Number(thread), NICENESS);
    }
  } catch {
    // Without `/proc`, or where it is forbidden, all threads have the same priority.
  }
}
