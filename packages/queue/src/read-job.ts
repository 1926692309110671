/** Reads what `stored-job.ts` writes. A page that only adds jobs does not load this file. */
import { isErrorOf } from "@aspenjs/runtime/internal";
import { AspenError } from "@aspenjs/runtime";
import type { JobHeader, Stored, StoredJob } from "./stored-job.ts";

const LINE_FEED = 10;
const decoder = new TextDecoder();

/** Splits a stored value into its JSON header and its payload. Returns `undefined` if the value has another format. */
export function splitValue(value: Uint8Array): Stored<Readonly<Record<string, unknown>>> | undefined {
  const end = value.indexOf(LINE_FEED);
  if (end < 0) return undefined;
  try {
    const header: unknown = JSON.parse(decoder.decode(value.subarray(0, end)));
    if (typeof header !== "object" || header === null) return undefined;
    return { header: header as Record<string, unknown>, payload: value.subarray(end + 1) };
  } catch (error) {
    if (isErrorOf(error, SyntaxError)) return undefined;
    throw error;
  }
}

/**
 * Decodes a stored job. A value without a header counts as all payload, so that it reaches a handler or the dead
 * letters.
 */
export function jobOf(value: Uint8Array): StoredJob {
  const stored = splitValue(value);
  if (typeof stored?.header["at"] !== "number") return { header: { at: 0 }, payload: value };
  return stored as unknown as StoredJob;
}

/**
 * Returns whether an error from reading a job means that its content is missing or damaged. That can happen to a job above
 * 1 MiB, whose content is stored as a blob, apart from its key.
 */
export function isLost(error: unknown): boolean {
  return AspenError.isCode(error, "not_found") || AspenError.isCode(error, "corrupt");
}

/** A copy of the job whose header has these changes, and `wallMs` as the time of its last change. */
export function changedJob({ header, payload }: StoredJob, wallMs: number, change: Partial<JobHeader>): StoredJob {
  return {
    header: {
      addedAt: header.at,
      ...header,
      trial: undefined,
      crashes: undefined,
      earlyReturns: undefined,
      isSnoozed: undefined,
      suspension: undefined,
      ...change,
      at: Math.floor(wallMs),
    },
    payload,
  };
}

/**
 * Returns the due time that listings show, in milliseconds since 1970. A closing worker may queue a sleeping job with a
 * shorter delay than its sleep (QW4). Listings then show the end of the sleep.
 */
export function waitEndOf({ at, delayMs = 0, isSnoozed, asleep, suspension }: JobHeader): number {
  const isEarly = isSnoozed && asleep === undefined && suspension?.at === at;
  return (isEarly ? suspension.sleeps[0]?.untilMs : undefined) ?? at + delayMs;
}
