/** Prints what each operation costs on a lone node, as JSON. It needs `cost-probe.ts` loaded first. */
import { open } from "@aspenjs/embedded";
import type { Costs } from "../../src/operation-costs/cost-table.ts";
import { beginTurns, countUntil, uncounted } from "./cost-probe.ts";
import {
  CALLERS,
  countOperations,
  medianCosts,
  printAndEnd,
  resultOf,
  ROUNDS,
  VALUE,
  WARM_UP_ROUNDS,
  type Operations,
} from "./cost-rounds.ts";

const aspen = await open({ directory: process.argv[2] ?? "" });
const value = new TextEncoder().encode(VALUE);
const OPERATIONS: Operations = {
  put: (key) => aspen.put(key, VALUE),
  get: (key) => aspen.get(key),
  "put with a time to live": (key) => aspen.put(key, VALUE, { ttlMs: 600_000 }),
  transaction: (key) =>
    aspen.store.write({
      kind: "transaction",
      compares: [{ target: "modRevision", key, operator: ">", number: 0 }],
      success: [key, `${key}/copy`].map((written) => ({ kind: "set", key: written, value })),
      failure: [],
    }),
};

beginTurns();
const rows = await countOperations(aspen, OPERATIONS);
for (const callers of CALLERS) rows.push({ operation: "job", callers, costs: await jobCosts(callers) });
printAndEnd(rows);

/**
 * Counts the costs of jobs. Each round finishes all running jobs, and lasts until the worker has begun as many new
 * ones. Adding the jobs is not counted.
 */
async function jobCosts(concurrency: number): Promise<Costs> {
  const queue = aspen.queue(`jobs-${concurrency}`);
  const jobs = Array.from({ length: 2 * concurrency * (WARM_UP_ROUNDS + ROUNDS) }, () => VALUE);
  await resultOf(() => queue.addMany(jobs));
  const running: (() => void)[] = [];
  const handle = (): Promise<void> => uncounted(() => new Promise((resolve) => void running.push(resolve)));
  const isFull = (): boolean => running.length === concurrency;
  // The worker is never closed. After the last round it stays idle, because its running jobs never finish.
  await countUntil(() => void queue.work(handle, { concurrency }), isFull);
  return medianCosts(aspen, () => countUntil(() => running.splice(0).forEach((end) => end()), isFull));
}
