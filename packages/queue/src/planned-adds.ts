/** Lets concurrent calls of `add` share their reads and writes, if their jobs need a plan (see `jobs/replace.ts`). */
import { loadOnDemand } from "#platform/on-demand";
import { abandonedError, onAbort, throwIfAborted } from "@aspenjs/runtime/internal";
import { inOrder, orderOf, type SharedAdd } from "./call-order.ts";
import type { AddedJob } from "./job-options.ts";
import type { AnyQueue, NewJob } from "./queue-parts.ts";

export async function addPlanned(job: NewJob, signal: AbortSignal | undefined): Promise<AddedJob> {
  throwIfAborted(signal);
  const { unsent, results } = orderOf(job.queue)?.joinable ?? beginSharedAdd(job.queue);
  unsent.add(job);
  const aborted = Promise.withResolvers<never>();
  const detach =
    signal &&
    onAbort(signal, () => {
      aborted.reject(abandonedError(signal, { outcome: unsent.delete(job) ? "not_applied" : "unknown" }));
    });
  const all = await Promise.race([results, aborted.promise]).finally(detach);
  const result = all.get(job) as AddedJob | { readonly error: unknown };
  if ("error" in result) throw result.error;
  return result;
}

function beginSharedAdd(queue: AnyQueue): SharedAdd {
  const unsent = new Set<NewJob>();
  const results = inOrder(queue, "alone", [], undefined, async () => {
    const { addEach } = await loadOnDemand().finally(() => {
      if (order?.joinable?.unsent === unsent) order.joinable = undefined;
    });
    const jobs = [...unsent];
    unsent.clear();
    const each = await addEach(jobs);
    return new Map(jobs.map((job, place) => [job, each[place]]));
  });
  const order: ReturnType<typeof orderOf> = orderOf(queue);
  if (order !== undefined) order.joinable = { unsent, results };
  return { unsent, results };
}
