import * as code from "../../on-demand.ts";

/**
 * Returns the code that a page would download on demand. On Node.js it is imported statically, because a simulation on
 * virtual time cannot wait for a file to load.
 */
export const loadOnDemand: (...signals: readonly (AbortSignal | undefined)[]) => Promise<typeof code> = () =>
  Promise.resolve(code);
