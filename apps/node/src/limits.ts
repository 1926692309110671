import { assert } from "@aspenjs/runtime/internal";

/** Limits of the configuration. */
export const limits = {
  configFileBytesMax: 64 * 1_024,
  /** A larger value does not fit in an entry of the log. */
  inlineValueBytesMax: 1_048_576,
  /** The maximum of every setting that is a duration. */
  durationMsMax: 24 * 60 * 60 * 1_000,
  /** Errors that are listed; the others are counted. */
  errorsShownMax: 20,
  /** Log lines that wait for a slow reader. */
  logWaitingBytesMax: 1_024 * 1_024,
  /** The delay between attempts to write the log after a failure. */
  logRetryMs: 250,
  /** Time for the last log lines to reach a slow reader, before the process exits. */
  logFlushMsMax: 500,
  /** The interval of the readiness checks that renew the ready-file. */
  readyCheckEveryMs: 1_000,
  /** A node that needs longer for a read is not ready. */
  readyReadMsMax: 5_000,
  /** Characters of invalid input in an error message. */
  quotedCharactersMax: 40,
} as const;

assert(limits.durationMsMax < 2 ** 31, "timers support every duration");
