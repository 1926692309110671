/**
 * Makes room in the commit of a handler that adds hundreds of jobs (QI4).
 *
 * A job with a derived id takes two of the 1,000 items of a transaction: its own key, and its key under `job-ids/`. So
 * the worker writes the keys of the ids beforehand, under `staged-ids/`, and the commit moves them into place with one
 * step for each queue. Such a key contains its job's stamp. The worker therefore chooses the stamps itself, from the
 * time and the revision of a small write, as `dated-jobs.ts` does.
 */
import { type AppendStep, limits, type TransactionOperation } from "@aspenjs/kv";
import { formatStamp, type Stamp, stampOf, transactionShape } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { transaction } from "@aspenjs/store-kit/internal/primitives";
import { firstEntries } from "../queue-counts.ts";
import { isEmpty, nearStamp, NO_BYTES, prefixRange, type QueueKeys, stampIn } from "../queue-keys.ts";
import type { AnyQueue, NewJob } from "../queue-parts.ts";
import type { JobsPlan } from "./replace.ts";

/**
 * How many items of a transaction are kept free for the end of the handler's own job, and for the worker's own checks
 * and claims.
 */
const SPARE_ITEMS = 50;

type Steps = readonly TransactionOperation[];

/** Whether the conditions and changes of a handler's `tx` leave too little room for the rest of its commit. */
export function isNearlyTooLarge(steps: Steps, compareCount: number): boolean {
  return transactionShape(transaction(steps)).itemCount + compareCount > limits.transactionItemsMax - SPARE_ITEMS;
}

function stagedPrefix({ prefix }: QueueKeys): string {
  return `${prefix}staged-ids/`;
}

/**
 * Stages the keys of the derived ids in a plan, and returns the plan that moves them into place. That plan is stale if
 * any of them has been deleted meanwhile.
 * @param parent the queue and the key of the job whose handler adds the jobs
 */
export async function withStagedIds(
  parent: { readonly queue: AnyQueue; readonly key: string },
  jobs: readonly NewJob[],
  plan: JobsPlan,
  options: WaitOptions,
): Promise<JobsPlan> {
  // Only the steps of derived ids without a group are outside of nested transactions.
  if (plan.steps.every(({ kind }) => kind === "transaction")) return plan;
  const { context, keys } = parent.queue;
  const folder = `${stagedPrefix(keys)}${stampIn(parent.key)}/`;
  const wallMs = (await context.store.clusterTime?.(options)) ?? context.clock.wallMs();
  const now = await begin(parent.queue, folder, options);
  // A worker that has lost the job may still write here, so each plan has a folder of its own.
  const own = `${folder}${now.revision}/`;
  const targets = [...new Map(jobs.map(({ queue }) => [queue.keys.prefix, queue.keys])).values()];
  let position = 0;
  const stampFor = ({ prefix, delayMs = 0, dueAt }: AppendStep): string | undefined => {
    if (!targets.some(({ waiting }) => prefix.startsWith(waiting))) return undefined;
    const dueMs = now.dueMs + (dueAt === undefined ? delayMs : Math.max(0, Number(dueAt) - wallMs));
    return formatStamp({ dueMs, revision: now.revision, position: position++ });
  };
  const steps: TransactionOperation[] = [];
  const staged: TransactionOperation[] = [];
  const moves = new Map<string, TransactionOperation>();
  for (const step of withChosenStamps(plan.steps, stampFor)) {
    const place = step.kind === "set" ? targets.findIndex(({ ids }) => step.key.startsWith(ids)) : -1;
    const to = targets[place]?.ids;
    if (step.kind !== "set" || to === undefined) {
      steps.push(step);
      continue;
    }
    const from = `${own}${place}/`;
    staged.push({ ...step, key: from + step.key.slice(to.length) });
    moves.set(to, { kind: "move", from, to, limit: limits.transactionItemsMax, keysOnly: true });
  }
  await context.store.write(transaction(staged), options);
  return {
    compares: [...plan.compares, { ...isEmpty(own), number: staged.length }],
    removals: plan.removals,
    steps: [...steps, ...moves.values()],
  };
}

/** Deletes what earlier plans of the job have staged, and returns a stamp whose revision no job has. */
async function begin({ context }: AnyQueue, folder: string, options: WaitOptions): Promise<Stamp> {
  const command = transaction([
    { kind: "append", prefix: folder, value: NO_BYTES },
    { kind: "move", from: folder, limit: limits.changedKeysMax, keysOnly: true },
  ]);
  const [appended] = (await context.store.write(command, options)).results;
  const stamp = appended?.kind === "append" ? stampOf(appended.key) : undefined;
  assert(stamp !== undefined, "a step has a result of its kind");
  return stamp;
}

/**
 * Replaces each `append` of a job, and the next one, which is that of its id, by a `set`. Jobs with ids of their own
 * are included, so that all jobs keep the order of their calls.
 * @param stampFor returns `undefined` for a step that puts no job into a wait queue
 */
function withChosenStamps(steps: Steps, stampFor: (step: AppendStep) => string | undefined): Steps {
  let jobStamp: string | undefined;
  return steps.map((step) => {
    if (step.kind === "transaction") {
      const { compares, success, failure } = step;
      return transaction(withChosenStamps(success, stampFor), compares, withChosenStamps(failure, stampFor));
    }
    if (step.kind !== "append") return step;
    const stamp = jobStamp === undefined ? stampFor(step) : nearStamp(jobStamp, 1);
    jobStamp = jobStamp === undefined ? stamp : undefined;
    return stamp === undefined ? step : { kind: "set", key: step.prefix + stamp, value: step.value };
  });
}

/**
 * Deletes the keys that workers have staged and never committed, as after a crash. A worker that still needs its keys
 * stages them again.
 */
export async function dropStagedIds(queue: AnyQueue, options: WaitOptions): Promise<void> {
  const prefix = stagedPrefix(queue.keys);
  for (const { name } of await firstEntries(queue.context.store, prefix, options)) {
    await queue.context.store.write({ kind: "deleteRange", range: prefixRange(`${prefix}${name}/`) }, options);
  }
}
