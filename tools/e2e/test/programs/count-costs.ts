/**
 * Prints what each operation costs on a lone node, as JSON. It needs `cost-probe.ts` loaded first. All callers of a round make
 * their call in the same turn of the event loop, and the next round begins when all have their answer.
 */
import { writeSync } from "node:fs";
import { open } from "@aspenjs/embedded";
import { COSTS, type CostRow, type Costs } from "../../src/operation-costs/cost-table.ts";
import { beginTurns, countUntil, uncounted, type Counts } from "./cost-probe.ts";

/**
 * The numbers of concurrent callers. They stay below 32, because more writes are split into several batches, and
 * whether those share a sync depends on timing.
 */
const CALLERS = [1, 30];
/** The unmeasured rounds, which open the session, fill the cache, and let the log find out that its disk is fast. */
const WARM_UP_ROUNDS = 10;
/**
 * The number of measured rounds. Their median is reported, which leaves out rare events such as a log file's growth.
 */
const ROUNDS = 9;
const VALUE = "v".repeat(256);

const aspen = await open({ directory: process.argv[2] ?? "" });
const value = new TextEncoder().encode(VALUE);
const OPERATIONS: Readonly<Record<string, (key: string) => Promise<unknown>>> = {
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
const rows: CostRow[] = [];
for (const [operation, call] of Object.entries(OPERATIONS)) {
  for (const callers of CALLERS) {
    const keys = Array.from({ length: callers }, (_, caller) => `key/${String(caller).padStart(5, "0")}`);
    const costs = await medianCosts(() => countCalls(() => keys.map(call)));
    rows.push({ operation, callers, costs });
  }
}
for (const callers of CALLERS) rows.push({ operation: "job", callers, costs: await jobCosts(callers) });
writeSync(1, JSON.stringify(rows));
process.kill(process.pid, "SIGKILL");

function countCalls(begin: () => readonly Promise<unknown>[]): Promise<Counts> {
  let isDone = false;
  const run = (): void => {
    const calls = begin();
    // The rejection is deliberately unhandled, so that a failed call ends the program.
    uncounted(() => void Promise.all(calls).then(() => (isDone = true)));
  };
  return countUntil(run, () => isDone);
}

/**
 * Returns the result of a call. A plain `await` would hang, because the node's thread runs only during `countUntil`.
 */
async function resultOf<Value>(call: () => Promise<Value>): Promise<Value> {
  const calls: Promise<Value>[] = [];
  await countCalls(() => {
    calls.push(call());
    return calls;
  });
  return calls[0] as Promise<Value>;
}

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
  return medianCosts(() => countUntil(() => running.splice(0).forEach((end) => end()), isFull));
}

async function medianCosts(countRound: () => Promise<Counts>): Promise<Costs> {
  const lastIndex = async (): Promise<number> => (await resultOf(() => aspen.cluster.getMetrics())).lastLogId.index;
  for (let round = 0; round < WARM_UP_ROUNDS; round += 1) await countRound();
  const rounds: Costs[] = [];
  while (rounds.length < ROUNDS) {
    const firstIndex = await lastIndex();
    const counts = await countRound();
    rounds.push({ ...counts, entries: (await lastIndex()) - firstIndex });
  }
  const median = (name: keyof Costs): number =>
    rounds.map((round) => round[name]).sort((left, right) => left - right)[ROUNDS >> 1] ?? Number.NaN;
  return Object.fromEntries(COSTS.map((name) => [name, median(name)])) as Costs;
}
