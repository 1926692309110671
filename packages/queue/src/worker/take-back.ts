/**
 * Takes a suspended job back from the wait queue, because its handler has continued (QW4).
 *
 * That happens if untracked work, such as a `fetch` outside of any step, outlasts the minute for which a possibly busy
 * job stays in memory, or if the worker saw no sign of that work. Calling the handler again would repeat the work, and
 * would end in the same way.
 */
import { assert } from "@aspenjs/runtime/internal";
import { transaction } from "@aspenjs/store-kit/internal/primitives";
import { findLive } from "../jobs/find.ts";
import { emptyMove, takeOut, wokenKey } from "../jobs/job-steps.ts";
import { exists, isUnchanged, laneOf, moveOne } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { changedJob } from "../read-job.ts";
import type { WorkerKeys } from "./worker-keys.ts";

/**
 * Moves the job to the worker if it is still suspended under this mark. If there is no worker to take it, or the job has
 * been woken, it only becomes due, and the next run starts from the handler's first line.
 */
export async function takeBack(
  queue: AnyQueue,
  id: string,
  mark: string,
  worker: WorkerKeys | undefined,
): Promise<void> {
  const { context, keys } = queue;
  for (;;) {
    const found = await findLive(queue, id);
    if (found?.header.suspension === undefined || found.header.mark !== mark || found.entry.version > 1) return;
    const { entry, header } = found;
    const woken = wokenKey(keys, header.origin ?? "");
    const [wake, alive] = (await context.store.getMulti({ keys: worker ? [woken, worker.key] : [woken] })).entries;
    const [append, ...reserveId] = keys.putInWaitQueue(
      changedJob(found, context.clock.wallMs(), { delayMs: 0, asleep: undefined }),
    );
    assert(append?.kind === "append", "a job without a date is appended");
    const compares = [isUnchanged(entry.key, entry.modRevision), isUnchanged(woken, wake?.modRevision)];
    const steps = takeOut(keys, entry.key, header);
    const isClaimed = worker !== undefined && alive !== undefined && (wake?.modRevision ?? 0) < entry.modRevision;
    if (isClaimed) {
      // The job is written and then moved, so that its key has the version of any claimed job. The change of the worker's
      // key makes the worker read its jobs (QS2).
      const prefix = keys.takenBack;
      steps.push(
        { ...append, prefix },
        ...reserveId,
        moveOne(prefix, `${keys.active}${worker.id}/${laneOf(header.priority)}`),
      );
      steps.push({ kind: "set", key: worker.key, value: alive.value, keepLifetime: true });
      compares.push(exists(worker.key));
    } else steps.push(append, ...reserveId, emptyMove(keys));
    const { succeeded, revision } = await context.store.write(transaction(steps, compares));
    if (succeeded) return isClaimed ? worker.noteChange(revision) : undefined;
  }
}
