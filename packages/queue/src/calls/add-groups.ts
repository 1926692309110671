/**
 * Lets concurrent calls that add jobs to one queue share their requests. The calls form a group, which takes one place
 * in the client's order of calls. Further calls join the group until it is sent, or until another call must come
 * between them. For example, 100 calls of `add` in one tick become one transaction, unless a `clear` is called among
 * them.
 */
import { loadOnDemand } from "#platform/on-demand";
import { abandonedError, onAbort, outsideContext, throwIfAborted } from "@aspenjs/runtime/internal";
import type { QueuePlace } from "@aspenjs/store-kit/internal";
import { TransactionBatch, transaction, unbounded } from "@aspenjs/store-kit/internal/primitives";
import type { AddedJob } from "../job-options.ts";
import { addedJob, type AnyQueue, needsPlan, type NewJob } from "../queue-parts.ts";
import { enter, keyOf, WAIT_QUEUE, namesOfAdding, orderOf } from "./queue-order.ts";

/**
 * If a group has at most this many calls and another call follows the group, each of its calls is sent as a request of
 * its own. The following call can then be sent without waiting for the group's responses.
 */
const UNSHARED_CALLS_MAX = 32;

class Group {
  readonly place: QueuePlace;
  readonly keys = new Set<string>();
  /** The group's jobs: a map for jobs that need a plan (see `jobs/replace.ts`), or else a batch. */
  readonly waiting: Map<NewJob, PromiseWithResolvers<AddedJob>> | TransactionBatch;
  /**
   * Whether the group may be sent while an earlier call is in flight. A job with a delay must wait, because a pending
   * count could mistake it for an earlier job.
   */
  mayOverlap: boolean;

  constructor(place: QueuePlace, isPlanned: boolean) {
    this.place = place;
    this.waiting = isPlanned ? new Map() : new TransactionBatch();
    this.mayOverlap = !isPlanned;
  }
}

/** The groups of one context that have not begun, by the prefix of their queue. */
class OpenGroups {
  readonly byQueue = new Map<string, Group>();
}

export async function addOne(job: NewJob, signal: AbortSignal | undefined): Promise<AddedJob> {
  const { queue } = job;
  const group = join(queue, [job], needsPlan(job) ? "planned" : "either", signal);
  try {
    if (!(group.waiting instanceof TransactionBatch)) return await addPlanned(group.waiting, job, signal);
    const command = transaction(job.steps);
    const call = signal === undefined ? {} : { signal };
    for (let written = group.waiting.add(command, signal); ; written = queue.context.store.write(command, call)) {
      const added = addedJob(job.id, (await written).results[0]);
      if (added.isAdded || !(await (await loadOnDemand(signal)).deadLetterIfLost(queue, added.id, call))) return added;
    }
  } finally {
    group.place.release();
  }
}

/** Adds jobs that need no plan, and that fit into one transaction. */
export async function addTogether(queue: AnyQueue, jobs: readonly NewJob[], signal: AbortSignal): Promise<AddedJob[]> {
  const { place, waiting } = join(queue, jobs, "plain", signal);
  try {
    const { results } = await (waiting as TransactionBatch).add(
      transaction(jobs.flatMap(({ steps }) => steps)),
      signal,
    );
    return jobs.map(({ id }, position) => addedJob(id, results[position]));
  } finally {
    place.release();
  }
}

/**
 * Adds the jobs to the open group of their queue, or opens a new group. The caller must release the group's place, so
 * that a group whose calls have all been aborted delays no other call.
 */
function join(
  queue: AnyQueue,
  jobs: readonly NewJob[],
  kind: "plain" | "planned" | "either",
  signal: AbortSignal | undefined,
): Group {
  const { context } = queue;
  throwIfAborted(signal);
  throwIfAborted(context.closing);
  const keys = namesOfAdding(jobs).map((name) => keyOf(queue, name));
  const last = context.state.get(OpenGroups).byQueue.get(queue.keys.prefix);
  const fits =
    last?.place.isEnded === false &&
    kind !== (last.waiting instanceof TransactionBatch ? "planned" : "plain") &&
    !keys.some((key) => last.place.isFollowed(key));
  if (fits) last.place.retain();
  const group = fits ? last : open(queue, kind === "planned");
  for (const key of keys) {
    if (!group.keys.has(key)) group.place.extend(key);
    group.keys.add(key);
  }
  if (jobs.some(({ stored }) => (stored.header.delayMs ?? 0) > 0)) group.mayOverlap = false;
  return group;
}

function open(queue: AnyQueue, isPlanned: boolean): Group {
  const { context, keys } = queue;
  const groups = context.state.get(OpenGroups).byQueue;
  const group = new Group(enter(queue, { access: "write", names: [] }), isPlanned);
  const { place, waiting } = group;
  const closeGroup = (): void => void (groups.get(keys.prefix) === group && groups.delete(keys.prefix));
  const tick = (): Promise<void> => new Promise((resolve) => context.retryClock.defer(resolve));
  const run = async (): Promise<void> => {
    try {
      // The batch waits before it is sent, so that callers that have just got their results can add their next calls.
      await (isPlanned ? loadOnDemand() : tick());
      await orderOf(queue).run(place, group, () => {
        closeGroup();
        // From now on the jobs may be added even if their calls are aborted, so the group keeps its place until `run`
        // ends.
        place.retain();
        return waiting instanceof TransactionBatch ? sendPlain(queue, place, waiting) : sendPlanned(waiting);
      });
    } catch (error) {
      closeGroup();
      for (const each of waiting instanceof TransactionBatch ? [waiting] : waiting.values()) each.reject(error);
    }
  };
  groups.set(keys.prefix, group);
  context.keyspace.pipeline.delayClose(outsideContext(() => context.keepLeaseDuring(run)));
  return group;
}

/** @throws AspenError if the cluster could not be reached */
async function sendPlain(queue: AnyQueue, place: QueuePlace, batch: TransactionBatch): Promise<void> {
  const { store, keyspace } = queue.context;
  const sendsEach =
    keyspace.pipeline.keepsOrder &&
    (batch.callCount === 1 || (batch.callCount <= UNSHARED_CALLS_MAX && place.isFollowed(keyOf(queue, WAIT_QUEUE))));
  const sending = sendsEach ? batch.sendEach(store, unbounded()) : batch.send(store, unbounded());
  if (sendsEach) place.noteSent();
  const outage = await sending;
  if (outage !== undefined) throw outage;
}

function addPlanned(
  waiting: Map<NewJob, PromiseWithResolvers<AddedJob>>,
  job: NewJob,
  signal: AbortSignal | undefined,
): Promise<AddedJob> {
  const call = Promise.withResolvers<AddedJob>();
  waiting.set(job, call);
  if (signal === undefined) return call.promise;
  const outcome = (): string => (waiting.delete(job) ? "not_applied" : "unknown");
  return call.promise.finally(onAbort(signal, () => call.reject(abandonedError(signal, { outcome: outcome() }))));
}

/** @throws the error of the last job, from which the client's order of calls learns of an outage */
async function sendPlanned(waiting: Map<NewJob, PromiseWithResolvers<AddedJob>>): Promise<void> {
  const { addEach } = await loadOnDemand();
  const [jobs, calls] = [[...waiting.keys()], [...waiting.values()]];
  waiting.clear();
  const results = await addEach(jobs);
  results.forEach((result, at) => ("error" in result ? calls[at]?.reject(result.error) : calls[at]?.resolve(result)));
  const last = results.at(-1);
  if (last !== undefined && "error" in last) throw last.error;
}
