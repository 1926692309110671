import { setFlagsFromString } from "node:v8";

/**
 * Makes V8 collect the old generation sooner. Commands stay in memory for seconds, until the state file has them, so
 * they become garbage in the old generation. By default V8 would collect it only when the heap has doubled or more, and
 * the buffers of this garbage take several times as much memory as its objects.
 */
const HEAP_FLAG = "--heap-growing-percent=50";

/**
 * These flags make V8 optimise sooner. By default it waits for 500 to 3,000 calls of a function, which suits web pages,
 * but a node runs for weeks. Only Maglev, V8's cheap compiler, starts earlier, because TurboFan would take a third
 * of the CPU time of a new cluster.
 */
const MAGLEV_FLAGS = ["--invocation-count-for-maglev=50", "--minimum-invocations-after-ic-update=30"];

/** Tunes how V8 compiles and collects garbage. These flags take effect even after the process has started. */
export function setEngineFlags(): void {
  for (const flag of [HEAP_FLAG, ...MAGLEV_FLAGS]) setFlagsFromString(flag);
}
