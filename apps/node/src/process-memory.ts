import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const YOUNG_GENERATION_FLAG = "--max-semi-space-size";

/** What a node process must start with to use little memory. */
export const memorySettings = {
  engineFlags: [
    /**
     * Limits the young generation. Otherwise V8 lets the garbage of a busy node reach 128 MiB before it collects, and
     * the buffers that belong to this garbage take as much again. A smaller young generation costs no time, because it
     * fits better into the CPU caches.
     */
    `${YOUNG_GENERATION_FLAG}=16`,
    /**
     * Makes collections of the old generation rarer. The long-lived objects of a busy node take 30 MiB, and V8 would
     * scan them again after each 5 MiB of garbage, two to four times a second, which took 7 % of the CPU time of a
     * write.
     */
    "--initial-old-space-size=64",
  ],
  /**
   * The allocator of glibc keeps what is freed for each thread, and returns it to the system late. One arena, and mappings
   * of their own for large buffers, save a tenth of a busy node's memory. With millions of keys, a write reads memory all over
   * the cache, which takes an eighth less time when Linux maps it in huge pages. Other allocators ignore the variables.
   */
  variables: {
    MALLOC_ARENA_MAX: "1",
    MALLOC_MMAP_THRESHOLD_: "131072",
    MALLOC_TRIM_THRESHOLD_: "1048576",
    GLIBC_TUNABLES: "glibc.malloc.hugetlb=1",
  },
} as const;

/**
 * Restarts the process with `memorySettings`, because V8 and the allocator read them only at the start. `execve` keeps
 * the process id and the standard streams. Nothing happens if the young generation's flag is already given (NM1 in
 * SPEC.md), or on Windows, which has no `execve`.
 */
export function limitMemory(): void {
  const flags = [...process.execArgv, process.env["NODE_OPTIONS"] ?? ""].join(" ").replaceAll("_", "-");
  if (flags.includes(YOUNG_GENERATION_FLAG) || process.platform === "win32") return;
  const words = [process.argv0, ...memorySettings.engineFlags, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(process.execPath, words, { ...memorySettings.variables, ...process.env });
}

/** By the end of the first period, a node has loaded its code and found its cluster. */
const QUIET_PERIOD_MS = 5_000;
/** Bootstrapping a cluster and keeping its records take fewer log entries than this in one period. */
const QUIET_ENTRIES_MAX = 15;

/**
 * Runs a task that blocks the node, after the first period in which the node has applied hardly any entries. Nodes that
 * start together would otherwise all pause at the same moment, while clients wait for their writes.
 */
export function onceQuiet(appliedIndex: () => number, task: () => void): void {
  const before = appliedIndex();
  const check = (): void => (appliedIndex() - before <= QUIET_ENTRIES_MAX ? task() : onceQuiet(appliedIndex, task));
  setTimeout(check, QUIET_PERIOD_MS).unref();
}

/**
 * Forces one full garbage collection, after which V8 begins to return unused memory. Loading the program makes the
 * young generation grow, and V8 would keep it that large while the process is idle. It grows again under load.
 */
export function shrinkYoungGeneration(): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  // The flag is reset, because V8 rejects cached compiled code if the flags have changed.
  setFlagsFromString("--no-expose-gc");
  collect();
}
