/** Random commands against the reference model, for a few seeds in the ordinary tests and for many in the search. */
import type { CommandResult } from "@aspenjs/kv";
import * as fc from "fast-check";
import { expect } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { historyOf } from "../../src/testing/applying.ts";
import { SqliteSubject } from "../sqlite/sqlite-subject.ts";
import { batchSizes, KEYS, leaseAction, scanQuery, transaction, waitMs, write } from "./command-arbitraries.ts";
import { assertModelled, ModelLog } from "./model-log.ts";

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
      const run = new ModelLog();
      for (const { waitMs: ms, before, transaction: last } of rounds) {
        run.log.logTimeMs += ms;
        for (const action of [...before, last]) run.add(action);
      }
      const { machine: sqlite } = await subject.openReplica();
      const memory = createMemoryStateMachine();
      for (const [name, machine, sizes] of [
        ["memory", memory, memoryBatches],
        ["SQLite", sqlite, sqliteBatches],
      ] as const) {
        for (let batch = 0; machine.appliedState.lastApplied.index < run.actions.length; batch += 1) {
          await run.applyTo(machine, name, sizes[batch % sizes.length]);
        }
        run.compare(machine, name, [WHOLE, ...scans], KEYS);
        assertModelled(historyOf(machine), run.model.history, 0, `${name}, the history`);
      }
      expect(await memory.checksum()).toBe(await sqlite.checksum());
      all.push(...run.results);
    },
  );
  await fc.assert(property, { seed, numRuns, plugins: [fc.afterEach(() => subject.dispose())] });
  return all;
}
