import type { KeyValueEntry, TransactionOperation } from "@aspenjs/kv";
import { scanAll, type WaitOptions } from "@aspenjs/store-kit";
import { countFitting, entriesUnder, transaction } from "@aspenjs/store-kit/internal/primitives";
import { foundAt, lastUnder } from "../jobs/find.ts";
import { isPaused } from "../jobs/inspection.ts";
import { isUnchanged, moveOne, prefixRange, stampIn } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import type { ClaimedJob } from "./claimed-job.ts";
import type { WorkerKeys } from "./worker-keys.ts";

/**
 * A waiting job's key is moved three times if its worker takes it back and then loses its lease again: twice by
 * `takingBack`, and once by the worker that returns the job to the queue.
 */
const OWN_ROUND_TRIP_MOVES = 3;

interface WorkerJobs {
  /** The jobs that the worker has, by key. */
  readonly active: ReadonlyMap<string, KeyValueEntry>;
  /** The revisions of the keys below `wakes/`, which tell of the jobs that were woken while they ran. */
  readonly woken: ReadonlyMap<string, number>;
  readonly isPaused: boolean;
}

/**
 * Reads which jobs the store lists for a worker. First it takes back those of `jobs` that were moved to the queue while
 * the worker seemed dead, unless another worker has claimed them since (QS2).
 */
export async function readWorkerJobs(
  queue: AnyQueue,
  own: WorkerKeys,
  jobs: readonly ClaimedJob[],
  signal: AbortSignal,
): Promise<WorkerJobs> {
  const { context, keys } = queue;
  const options = { signal };
  for (;;) {
    const active = new Map<string, KeyValueEntry>();
    for await (const entry of scanAll(context.store, { range: prefixRange(`${keys.active}${own.id}/`) }, options)) {
      active.set(entry.key, entry);
    }
    const missing = jobs.filter(({ key }) => !active.has(key));
    const steps = (await Promise.all(missing.map((claimed) => takingBack(queue, claimed, options)))).flat();
    if (steps.length === 0) {
      const [wakes, paused] = await Promise.all([
        entriesUnder(context.store, keys.wakes, options),
        isPaused(queue, options),
      ]);
      return {
        active,
        woken: new Map(wakes.map(({ key, modRevision }) => [key.slice(keys.wakes.length), modRevision])),
        isPaused: paused,
      };
    }
    const fitting = steps.slice(
      0,
      countFitting(steps, (step) => [step], 3),
    );
    await context.store.write(transaction([...fitting, own.sequenceStep], own.guard), options);
    await own.refresh(signal);
  }
}

/**
 * Returns the step that moves a job from the queue back to this worker, or none if another worker has claimed it since.
 *
 * The version of the job's key tells the two cases apart, because each move raises it by one. A claim by another worker
 * and the job's return to the queue are two moves. This step may also be followed by a return, if the lease ends again,
 * and the worker may never learn whether the step took effect. So the step moves the job twice. With the return that
 * makes three moves, a number that claims by other workers cannot add up to.
 */
async function takingBack(queue: AnyQueue, claimed: ClaimedJob, options: WaitOptions): Promise<TransactionOperation[]> {
  const { key, place, version, job } = claimed;
  const entry = await lastUnder(queue, place, options);
  if (entry === undefined || entry.version === 1) return [];
  const movesSinceRescue = entry.version - (version + 1);
  if (movesSinceRescue > 0 && movesSinceRescue !== OWN_ROUND_TRIP_MOVES) return [];
  const { mark, used } = (await foundAt(queue, entry, options)).header;
  if (mark !== job.header.mark || used !== job.header.used) return [];
  claimed.version = entry.version - 1;
  const stopover = queue.keys.takenBack + stampIn(key);
  return [transaction([moveOne(place, stopover), moveOne(stopover, key)], [isUnchanged(place, entry.modRevision)])];
}
