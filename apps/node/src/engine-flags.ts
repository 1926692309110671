import { setFlagsFromString } from "node:v8";

/**
 * Commands stay for seconds, until the state file has them, so they become garbage in the old generation. V8 would
 * collect it when the heap has doubled or more, and the buffers of this garbage take several times as much as its
 * objects.
 */
const HEAP_FLAG = "--heap-growing-percent=50";

/**
 * V8 waits for 500 to 3,000 calls of a function before it optimises it, because most functions of a web page run for a
 * moment. A node runs for weeks. Where V8 has Maglev, its cheap compiler, only that starts earlier: TurboFan would take a
 * third of the CPU time of a new cluster. Node.js 22 has only TurboFan.
 */
const MAGLEV_FLAGS = ["--invocation-count-for-maglev=50", "--minimum-invocations-after-ic-update=30"];
const TURBOFAN_FLAGS = ["--invocation-count-for-turbofan=800"];

/** How V8 compiles and collects garbage. It reads these flags while it runs. */
export function setEngineFlags(): void {
  const hasMaglev = Boolean(Reflect.get(process.config.variables, "v8_enable_maglev"));
  for (const flag of [HEAP_FLAG, ...(hasMaglev ? MAGLEV_FLAGS : TURBOFAN_FLAGS)]) setFlagsFromString(flag);
}
