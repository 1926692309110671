/** Finds out which sleeps a job is in. Nothing here writes. */
import { isSleep, STEPS } from "@aspenjs/steps/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { escapeName } from "@aspenjs/store-kit/internal/primitives";
import type { JobInfo } from "../job-info.ts";
import type { Subject } from "../queue-counts.ts";
import { originOf } from "../queue-keys.ts";
import { readWaits } from "./stored-journal.ts";
import { LISTED_SLEEPS_MAX } from "../stored-job.ts";
import type { Found } from "./find.ts";
import { dataPrefix } from "./job-steps.ts";

type Sleeps = NonNullable<JobInfo["sleeps"]>;

/**
 * Returns the sleeps for which a job was put in the line. The list is empty if it waits only for the retry of a step, and
 * `undefined` if it is there for another reason.
 */
export async function sleepsInLine(
  queue: Subject,
  { header }: Found,
  options?: WaitOptions,
): Promise<Sleeps | undefined> {
  const { at, delayMs = 0, suspension, asleep: name, isSnoozed, origin } = header;
  if (suspension?.at === at) return suspension.sleeps;
  if (name === undefined || !isSnoozed || origin === undefined) return undefined;
  // Release 0.5.0 stores only the name, and leaves it in place when the sleep is over.
  return (await hasEnded(queue, origin, name, options)) ? undefined : [{ name, untilMs: at + delayMs }];
}

/** Whether the end of this step or sleep is stored. */
export async function hasEnded(
  { context, keys }: Subject,
  origin: string,
  name: string,
  options?: WaitOptions,
): Promise<boolean> {
  const key = dataPrefix(keys, origin) + STEPS + escapeName("the name of a sleep", name);
  return (await context.store.get({ key }, options)).entry !== undefined;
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
