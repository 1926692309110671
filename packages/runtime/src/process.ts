import * as platform from "#platform/process";
import type { Random } from "./ports/random.ts";

/**
 * The random sources that `createSystemRandom` has made. Any other source may be seeded, so its run must stay
 * repeatable.
 */
export const SYSTEM_RANDOMS: WeakSet<Random> = /* @__PURE__ */ new WeakSet();

/** Returns the host name and process ID, for display to people. In a browser, both are missing. */
export function thisProcess(): { readonly host?: string; readonly pid?: number } {
  return platform.thisProcess();
}

/** Returns the size to which the JavaScript heap may grow, or `Infinity` if that is unknown, as in a browser. */
export function heapBytesMax(): number {
  return platform.heapBytesMax();
}
