/**
 * A "shortage" is a temporary lack of file descriptors, memory or threads. It says nothing about the disk or the data.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isError } from "../errors/any-realm.ts";
import { AspenError } from "../errors/aspen-error.ts";
import type { Logger } from "../logging/logger.ts";
import { systemErrorCode } from "./file-access.ts";

const SHORTAGE_CODES = /^(EMFILE|ENFILE|ENOMEM|EAGAIN|ENOBUFS|ERR_WORKER_INIT_FAILED|SQLITE_(IOERR_)?NOMEM)$/;
/**
 * A failure of these calls is never retried, whatever its code, because the system may have dropped the data and would
 * report a second sync as a success.
 */
const FINAL_CALLS = /^(fsync|fdatasync|write|close)$/;
const PAUSE_MS = 250;
const WARNING_PERIOD_MS = 60_000;
const ADVICE = "if this lasts, raise the limits of the process for open files, memory and threads";

export function isShortage(error: unknown): boolean {
  if (AspenError.isCode(error, "resource_exhausted")) return true;
  const { syscall = "" } = Object(error) as NodeJS.ErrnoException;
  return SHORTAGE_CODES.test(systemErrorCode(error)) && !FINAL_CALLS.test(syscall);
}

/** Wraps a lack of descriptors, memory or threads in a retryable error, for work that its caller can repeat. */
export function shortageError(cause: unknown): AspenError {
  return new AspenError("resource_exhausted", `${messageOf(cause)}; ${ADVICE}`, { cause });
}

function messageOf(error: unknown): string {
  return isError(error) ? error.message : String(error);
}

export interface ShortageWait {
  readonly logger?: Logger | undefined;
  /** Ends the wait with the error of the last attempt. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Repeats `work` while it fails for lack of descriptors, memory or threads. It is for work whose failure would stop a
 * store.
 */
export async function outlastShortage<Result>(
  work: () => Promise<Result>,
  { logger, signal }: ShortageWait = {},
): Promise<Result> {
  for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
    try {
      return await work();
    } catch (error) {
      if (!isShortage(error) || signal?.aborted === true) throw error;
      if (waitedMs % WARNING_PERIOD_MS === 0) {
        logger?.log("warn", `storage waits for a shortage to pass; ${ADVICE}`, { reason: messageOf(error), waitedMs });
      }
    }
    await sleep(PAUSE_MS);
  }
}
