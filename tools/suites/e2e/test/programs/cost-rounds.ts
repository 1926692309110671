/**
 * Counts costs in rounds. All callers of a round make their call in the same turn of the event loop, and the next round
 * begins when all have their answer.
 */
import { writeSync } from "node:fs";
import type { AspenClient } from "@aspenjs/embedded";
import { COSTS, type CostRow, type Costs } from "../../src/operation-costs/cost-table.ts";
import { countUntil, uncounted, type Counts } from "./cost-probe.ts";

export type Operations = Readonly<Record<string, (key: string) => Promise<unknown>>>;

/**
 * The numbers of concurrent callers. They stay below 32, because more writes are split into several batches, and
 * whether those share a sync depends on timing.
 */
export const CALLERS = [1, 30];
/** The unmeasured rounds, which open the session, fill the cache, and let the log find out that its disk is fast. */
export const WARM_UP_ROUNDS = 10;
/**
 * The number of measured rounds. Their median is reported, which leaves out rare events such as a log file's growth.
 */
export const ROUNDS = 9;
export const VALUE = "v".repeat(256);

export async function countOperations(aspen: AspenClient, operations: Operations): Promise<CostRow[]> {
  const rows: CostRow[] = [];
  for (const [operation, call] of Object.entries(operations)) {
    for (const callers of CALLERS) {
      const keys = Array.from({ length: callers }, (_, caller) => `key/${String(caller).padStart(5, "0")}`);
      const costs = await medianCosts(aspen, () => countCalls(() => keys.map(call)));
      rows.push({ operation, callers, costs });
    }
  }
  return rows;
}

export function printAndEnd(rows: readonly CostRow[]): void {
  writeSync(1, JSON.stringify(rows));
  process.kill(process.pid, "SIGKILL");
}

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
export async function resultOf<Value>(call: () => Promise<Value>): Promise<Value> {
  const calls: Promise<Value>[] = [];
  await countCalls(() => {
    calls.push(call());
    return calls;
  });
  return calls[0] as Promise<Value>;
}

export async function medianCosts(aspen: AspenClient, countRound: () => Promise<Counts>): Promise<Costs> {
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
