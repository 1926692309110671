import * as platform from "#platform/process";
import type { Random } from "./ports/random.ts";

/** The sources that `createSystemRandom` has made. A run on any other may have to be repeatable. */
export const SYSTEM_RANDOMS: WeakSet<Random> = /* @__PURE__ */ new WeakSet();

/** The machine and the process, for people. A page knows neither. */
export function thisProcess(): { readonly host?: string; readonly pid?: number } {
  return platform.thisProcess();
}
