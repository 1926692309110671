import { Cron } from "croner";

/** The import is static, because a simulation on virtual time cannot wait for a file. */
export const loadCron: (...signals: readonly (AbortSignal | undefined)[]) => Promise<typeof Cron> = () =>
  Promise.resolve(Cron);
