/** Finds out which sleeps a job is in. Nothing here writes. */
import { isSleep } from "@aspenjs/steps/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { namedSleeps } from "../migrations/sleeps.ts";
import type { JobInfo } from "../job-info.ts";
import type { Subject } from "../queue-counts.ts";
import { originOf } from "../queue-keys.ts";
import { readWaits } from "./stored-journal.ts";
import { LISTED_SLEEPS_MAX } from "../stored-job.ts";
import type { Found } from "./find.ts";

type Sleeps = NonNullable<JobInfo["sleeps"]>;

/**
 * Returns the sleeps for which a job was put into the wait queue. The list is empty if the job waits only for the retry
 * of a step. It is `undefined` if the job is in the wait queue for another reason, such as a delay.
 */
export async function sleepsInWaitQueue(
  queue: Subject,
  { header }: Found,
  options?: WaitOptions,
): Promise<Sleeps | undefined> {
  const { at, suspension } = header;
  return suspension?.at === at ? suspension.sleeps : namedSleeps(queue, header, options);
}

/** Returns the sleeps that are under way in a job that a worker has. */
export async function sleepsInWorker(queue: Subject, { entry, header }: Found, options?: WaitOptions): Promise<Sleeps> {
  const waits = await readWaits(queue, originOf(entry, header) ?? "", options);
  const nowMs = queue.context.clock.wallMs();
  return waits
    .filter(({ wait }) => isSleep(wait) && wait.wokenMs === undefined && wait.untilMs > nowMs)
    .slice(0, LISTED_SLEEPS_MAX)
    .map(({ name, wait }) => ({ name, untilMs: wait.untilMs }));
}
