/** Lists the jobs of one queue, for the tools of operators. Nothing here writes. */
import type { KeyValueStore } from "@aspenjs/kv";
import { scanAll, type WaitOptions } from "@aspenjs/store-kit";
import { environmentOf } from "@aspenjs/store-kit/internal";
import { escapeName, PREFIX_DEFAULT } from "@aspenjs/store-kit/internal/primitives";
import { attemptsOf, foundAt, shownId, stateOf } from "./jobs/find.ts";
import { successorsPrefix } from "./jobs/job-steps.ts";
import { readSuspensions, withSuspension } from "./jobs/suspensions.ts";
import { isSuccessorId } from "./jobs/successors.ts";
import { NO_BYTES, prefixRange, QueueKeys } from "./queue-keys.ts";

export interface JobListing {
  readonly id: string;
  /** Whether a job counts as `delayed` is estimated from the wall clocks of its producer and of this process. */
  readonly state: "active" | "waiting" | "delayed";
  readonly priority: number;
  readonly group: string | undefined;
  /** The number of attempts that have started. */
  readonly attempts: number;
  /** The error message of the last failed attempt. */
  readonly error: string | undefined;
  /** The job's encoded data, or `undefined` if the job was stored as a large value whose content is gone. */
  readonly job: Uint8Array | undefined;
}

/**
 * Lists the running jobs, then the jobs that wait for their group, then the wait queue by priority and due time, and
 * then the jobs that wait for their id. Pages are read when they are needed, so a job that changes its state meanwhile
 * may be missed or listed twice.
 */
export async function* listJobs(
  store: KeyValueStore,
  name: string,
  options: WaitOptions & { readonly prefix?: string } = {},
): AsyncGenerator<JobListing, void> {
  const { prefix = PREFIX_DEFAULT, ...call } = options;
  const keys = new QueueKeys(`${prefix}queue/${escapeName("the queue name", name)}/`);
  const queue = { context: { store, clock: environmentOf(store).clock }, keys };
  const records = await readSuspensions(queue, keys.active, call);
  for (const folder of [keys.jobs, successorsPrefix(keys)]) {
    for await (const entry of scanAll(store, { range: prefixRange(folder) }, call)) {
      if (isSuccessorId(keys, entry.key)) continue;
      const found = withSuspension(await foundAt(queue, entry, call), records.get(entry.key));
      const { priority = 0, group, error } = found.header;
      const job = found.payload === NO_BYTES ? undefined : found.payload;
      yield {
        id: shownId(found),
        state: stateOf(queue, found),
        priority,
        group,
        attempts: attemptsOf(keys, found),
        error,
        job,
      };
    }
  }
}
