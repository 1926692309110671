/** The options of everything that works in the background, such as a registration or a member of partitions. */
export interface BackgroundOptions {
  /** The call fails with `timeout` if the work has not started within this time. Work that has started goes on. */
  readonly deadlineMs?: number;
  /** Aborting this signal closes the background work, at any time. */
  readonly signal?: AbortSignal;
  /**
   * Gets the errors that no call can report. An outage is not reported, because it is waited out. Default: prints a
   * warning.
   */
  readonly onError?: (error: unknown) => void;
}

/** Passes an error of background work to the application's `onError`, or else prints a warning. */
export function report(what: string, onError: ((error: unknown) => unknown) | undefined, error: unknown): void {
  const warn = (shown: unknown): void => globalThis.console.warn(`aspen: ${what}:`, shown);
  if (onError === undefined) warn(error);
  else new Promise((resolve) => resolve(onError(error))).catch(warn);
}
