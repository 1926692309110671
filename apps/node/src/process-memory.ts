import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const YOUNG_GENERATION_FLAG = "--max-semi-space-size";

/** What a node process must start with to use little memory. */
export const memorySettings = {
  engineFlags: [
    /**
     * Without a limit, V8 lets the garbage of a busy node take 128 MiB before it looks for what is still in use, and the
     * buffers that belong to this garbage take as much again. A smaller young generation costs no time: it fits better into
     * the CPU caches.
     */
    `${YOUNG_GENERATION_FLAG}=16`,
    /**
     * The long-lived objects of a busy node take 30 MiB. V8 would scan them again after each 5 MiB of later garbage, two
     * to four times a second, which took 7 % of the CPU time of a write.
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
 * V8 and the allocator read these limits only when the process starts. So the process starts itself again, under the same id
 * and with the same input and output, unless the flag is given (NM1 of SPEC.md). Windows cannot do that.
 */
export function limitMemory(): void {
  const flags = [...process.execArgv, process.env["NODE_OPTIONS"] ?? ""].join(" ").replaceAll("_", "-");
  if (flags.includes(YOUNG_GENERATION_FLAG) || process.platform === "win32") return;
  const words = [process.argv0, ...memorySettings.engineFlags, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(process.execPath, words, { ...memorySettings.variables, ...process.env });
}

/**
 * Loading the program makes the young generation grow, and V8 keeps it that large while the process has little to do. With
 * a full collection V8 begins to give unused memory back. The young generation grows again under load.
 */
export function shrinkYoungGeneration(): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  // With changed flags, V8 would not use the code that it has cached.
  setFlagsFromString("--no-expose-gc");
  collect();
}
