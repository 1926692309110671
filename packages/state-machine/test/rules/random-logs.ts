/** Properties of random logs, for a few seeds in the ordinary tests and for many in the searches. */
import type { CommandResult, KeyValueStateMachine } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import { expect } from "vitest";
import { createMemoryStateMachine, MemoryStateDisk } from "../../src/memory/index.ts";
import { historyOf, leasesOf } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { SqliteSubject } from "../sqlite/sqlite-subject.ts";
import { applyInBatches } from "./batches.ts";
import { batchSizes, KEYS, leaseAction, plainSet, scanQuery, waitMs, write } from "./command-arbitraries.ts";
import { randomLog } from "./random-log.ts";

/**
 * SQLite and memory agree on every result, scan and checksum, for all divisions of the log into batches, also after a
 * restart.
 */
export async function backendsAgree(seed: number, numRuns: number): Promise<void> {
  const subject = new SqliteSubject({ maintenance: "inline", flushBounds: { flushAfterEntries: 3 } });
  const queries = fc.array(scanQuery, { minLength: 5, maxLength: 20 });
  const property = fc.property(
    randomLog,
    batchSizes,
    batchSizes,
    queries,
    async (log, sqliteBatches, memoryBatches, scans) => {
      const replica = await subject.openReplica();
      const sqlite = replica.machine;
      const memory = createMemoryStateMachine();
      const sqliteResults = await applyInBatches(sqlite, log.entries, sqliteBatches);
      expect(await applyInBatches(memory, log.entries, memoryBatches)).toStrictEqual(sqliteResults);
      for (const query of scans) expect(memory.scan(query)).toStrictEqual(sqlite.scan(query));
      for (const name of KEYS) expect(memory.get(name)).toStrictEqual(sqlite.get(name));
      expect(memory.appliedState).toStrictEqual(sqlite.appliedState);
      expect([memory.revision, memory.logTimeMs]).toEqual([sqlite.revision, sqlite.logTimeMs]);
      expect(leasesOf(memory)).toStrictEqual(leasesOf(sqlite));
      expect(historyOf(memory)).toStrictEqual(historyOf(sqlite));
      expect(await memory.checksum()).toBe(await sqlite.checksum());
      await replica.restart();
      expect(await memory.checksum()).toBe(await replica.machine.checksum());
    },
  );
  await fc.assert(property, { seed, numRuns, plugins: [fc.afterEach(() => subject.dispose())] });
}

/**
 * A plain `set` has a shorter decoder than other writes. A set that returns the previous entry takes the general one, and
 * must do the same. The commands are not those of sessions, which keep their results.
 */
export async function plainSetsAreOrdinary(seed: number, numRuns: number): Promise<void> {
  const actions = fc.array(fc.tuple(fc.oneof(plainSet, write, leaseAction), waitMs), { maxLength: 60, size: "max" });
  const property = fc.property(actions, async (later) => {
    const chosen = [[{ kind: "raiseWriteLevel", level: WRITE_LEVELS.deadlines }, 0] as const, ...later];
    const [short, general] = [false, true].map((returnPrevious) => {
      const log = new LogScript();
      for (const [action, ms] of chosen) {
        log.logTimeMs += ms;
        log.command(action.kind === "set" ? { ...action, returnPrevious } : action);
      }
      return { log, machine: createMemoryStateMachine() };
    }) as [Run, Run];
    const results = await applyInBatches(general.machine, general.log.entries, [7]);
    expect(await applyInBatches(short.machine, short.log.entries, [7])).toStrictEqual(
      results.map((result, position) => (chosen[position]?.[0].kind === "set" ? withoutPrevious(result) : result)),
    );
    expect(historyOf(short.machine)).toStrictEqual(historyOf(general.machine));
    expect(await short.machine.checksum()).toBe(await general.machine.checksum());
  });
  await fc.assert(property, { seed, numRuns });
}

interface Run {
  readonly log: LogScript;
  readonly machine: KeyValueStateMachine;
}

function withoutPrevious(result: CommandResult | undefined): CommandResult | undefined {
  if (result?.kind !== "written" || result.result.kind !== "set") return result;
  const { previous: _previous, ...rest } = result.result;
  return { kind: "written", result: rest };
}

/** After restarts and power cuts at any position, applying the rest of the log gives the same state. */
export async function replayRestoresState(seed: number, numRuns: number): Promise<void> {
  const event = fc.constantFrom("apply", "flush", "kill", "cutPower", "snapshot");
  const events = fc.array(event, { minLength: 5, maxLength: 30 });
  const property = fc.property(randomLog, events, async (log, happening) => {
    const steady = createMemoryStateMachine();
    const steadyResults = await applyInBatches(steady, log.entries, [log.entries.length || 1]);
    const disk = new MemoryStateDisk();
    let machine = createMemoryStateMachine({ disk });
    let flushedIndex = 0;
    for (const current of happening) {
      if (current === "flush" || current === "snapshot") {
        if (current === "flush") await machine.flush();
        else await machine.takeSnapshot();
        flushedIndex = machine.appliedState.lastApplied.index;
      } else if (current === "apply") {
        const from = machine.appliedState.lastApplied.index;
        const results = await applyInBatches(machine, log.entries.slice(from, from + 7), [3]);
        expect(results).toStrictEqual(steadyResults.slice(from, from + 7));
      } else {
        disk[current]();
        machine = createMemoryStateMachine({ disk });
        if (current === "cutPower") expect(machine.appliedState.lastApplied.index).toBe(flushedIndex);
      }
    }
    await applyInBatches(machine, log.after(machine.appliedState.lastApplied.index), [5]);
    expect(leasesOf(machine)).toStrictEqual(leasesOf(steady));
    expect(historyOf(machine)).toStrictEqual(historyOf(steady));
    expect(await machine.checksum()).toBe(await steady.checksum());
  });
  await fc.assert(property, { seed, numRuns });
}
