/** Random commands against the reference model, for a few seeds in the ordinary tests and for many in the search. */
import type { CommandResult, LogAction } from "@aspenjs/kv";
import * as fc from "fast-check";
import { expect } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { historyOf, leasesOf } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { SqliteSubject } from "../sqlite/sqlite-subject.ts";
import { applyInBatches } from "./batches.ts";
import { batchSizes, KEYS, leaseAction, scanQuery, transaction, waitMs, write } from "./command-arbitraries.ts";
import { ReferenceModel } from "./reference-model.ts";

const ROUNDS = { minLength: 40, maxLength: 50 };
const WHOLE = {
  range: { kind: "prefix", prefix: "" },
  limit: KEYS.length,
  reverse: false,
  keysOnly: false,
  after: undefined,
} as const;

/** Each round waits, applies up to two other commands, and then a transaction. */
const round = fc.record({
  waitMs,
  before: fc.array(fc.oneof({ weight: 4, arbitrary: write }, { weight: 1, arbitrary: leaseAction }), { maxLength: 2 }),
  transaction,
});

interface ModelRun {
  readonly log: LogScript;
  readonly actions: readonly LogAction[];
  /** The results that the model returned. */
  readonly results: readonly CommandResult[];
  readonly model: ReferenceModel;
}

function runModel(
  rounds: readonly { waitMs: number; before: readonly LogAction[]; transaction: LogAction }[],
): ModelRun {
  const log = new LogScript();
  const model = new ReferenceModel();
  const actions: LogAction[] = [];
  const results: CommandResult[] = [];
  for (const { waitMs: ms, before, transaction: last } of rounds) {
    log.logTimeMs += ms;
    for (const action of [...before, last]) {
      results.push(model.apply(action, { index: log.nextIndex, logTimeMs: log.logTimeMs }));
      log.command(action);
      actions.push(action);
    }
  }
  return { log, actions, results, model };
}

/** Both backends return the results of the model and have its state. @returns all results */
export async function backendsMatchModel(seed: number, numRuns: number): Promise<readonly CommandResult[]> {
  const subject = new SqliteSubject({ maintenance: "inline" });
  const all: CommandResult[] = [];
  const queries = fc.array(scanQuery, { minLength: 3, maxLength: 10 });
  const property = fc.property(
    fc.array(round, ROUNDS),
    batchSizes,
    batchSizes,
    queries,
    async (rounds, sqliteBatches, memoryBatches, scans) => {
      const { log, actions, results, model } = runModel(rounds);
      const { machine: sqlite } = await subject.openReplica();
      const memory = createMemoryStateMachine();
      const memoryResults = await applyInBatches(memory, log.entries, memoryBatches);
      for (const [position, action] of actions.entries()) {
        expect(memoryResults[position], JSON.stringify(action)).toEqual(results[position]);
      }
      expect(await applyInBatches(sqlite, log.entries, sqliteBatches)).toStrictEqual(memoryResults);
      for (const machine of [memory, sqlite]) {
        for (const query of [WHOLE, ...scans]) expect(machine.scan(query)).toEqual(model.scan(query));
        expect(leasesOf(machine)).toEqual(model.leases());
        expect(historyOf(machine)).toEqual(model.history);
        expect([machine.revision, machine.logTimeMs]).toEqual([model.revision, model.logTimeMs]);
      }
      expect(await memory.checksum()).toBe(await sqlite.checksum());
      all.push(...results);
    },
  );
  await fc.assert(property, { seed, numRuns, plugins: [fc.afterEach(() => subject.dispose())] });
  return all;
}
