import { assert } from "@aspenjs/runtime/internal";

/** Limits of the configuration. */
export const limits = {
  configFileBytesMax: 64 * 1_024,
  /** The largest allowed `inline-value-bytes-max`, because a larger value does not fit in an entry of the Raft log. */
  inlineValueBytesMax: 1_048_576,
  /** The maximum of every setting that is a duration. */
  durationMsMax: 24 * 60 * 60 * 1_000,
  /** How many configuration errors are listed. Further ones are only counted. */
  errorsShownMax: 20,
  /** The most bytes of log lines that are buffered for a slow reader of standard error. */
  logWaitingBytesMax: 1_024 * 1_024,
  /** The delay between attempts to write the log after a failure. */
  logRetryMs: 250,
  /** How long an exiting process waits for a slow reader to take the last log lines. */
  logFlushMsMax: 500,
  /** The interval of the readiness checks that renew the ready-file. */
  readyCheckEveryMs: 1_000,
  /** The deadline of the readiness check's read. A node that needs longer is not ready. */
  readyReadMsMax: 5_000,
  /** How many characters of invalid input an error message quotes. */
  quotedCharactersMax: 40,
} as const;

assert(limits.durationMsMax < 2 ** 31, "timers support every duration");
