import { flushCompileCache } from "node:module";

/**
 * Stops V8's young generation from growing, which keeps the memory of a large transfer small: each transferred piece is
 * garbage at once, but V8 frees it only when the young generation is full.
 *
 * This must be called after the program has loaded, because V8 uses cached compiled code only under the flags with
 * which that code was cached.
 */
export async function keepYoungGeneration(): Promise<void> {
  const { setFlagsFromString } = await import("node:v8");
  flushCompileCache();
  setFlagsFromString("--semi-space-growth-factor=1");
}
