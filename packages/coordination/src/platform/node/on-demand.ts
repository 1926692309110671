import * as code from "../../on-demand.ts";

/** The import is static, because a simulation on virtual time cannot wait for a file. */
export const loadOnDemand: (...signals: readonly (AbortSignal | undefined)[]) => Promise<typeof code> = () =>
  Promise.resolve(code);
