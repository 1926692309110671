/**
 * Reads the sleeps of jobs that a worker of release 0.5.0 has stored. A worker of 0.5.0 knows one sleep at a time,
 * which it names in the header's `asleep`. It leaves that name, and a stored wait, in place when the sleep is over. It also
 * copies the header's `suspension` unchanged when it queues the job again.
 */
import { STEPS } from "@aspenjs/steps/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { escapeName } from "@aspenjs/store-kit/internal/primitives";
import type { JobInfo } from "../job-info.ts";
import { dataPrefix } from "../jobs/job-steps.ts";
import type { Subject } from "../queue-counts.ts";
import type { JobHeader } from "../stored-job.ts";

/** Returns the sleep that a header without a current `suspension` names, unless that sleep is over. */
export async function namedSleeps(
  queue: Subject,
  { at, delayMs = 0, asleep: name, isSnoozed, origin }: JobHeader,
  options?: WaitOptions,
): Promise<JobInfo["sleeps"]> {
  if (name === undefined || !isSnoozed || origin === undefined) return undefined;
  return (await hasEnded(queue, origin, name, options)) ? undefined : [{ name, untilMs: at + delayMs }];
}

/** Whether the end of this sleep is stored. If so, a name in the header or a stored wait is only a leftover. */
export async function hasEnded(
  { context, keys }: Subject,
  origin: string,
  name: string,
  options?: WaitOptions,
): Promise<boolean> {
  const key = dataPrefix(keys, origin) + STEPS + escapeName("the name of a sleep", name);
  return (await context.store.get({ key }, options)).entry !== undefined;
}
