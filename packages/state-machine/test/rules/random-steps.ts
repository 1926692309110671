/**
 * The steps of coordination against the reference model, in memory and on SQLite. Between the commands, keys expire,
 * and the machines flush, restart, lose power and install snapshots.
 */
import assert from "node:assert/strict";
import type { CommandResult, KeyValueStateMachine, ScanQuery } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import { expect } from "vitest";
import { createMemoryStateMachine, MemoryStateDisk } from "../../src/memory/index.ts";
import { historyOf, installFrom, prefix, takenSnapshot } from "../../src/testing/applying.ts";
import { transactionOf } from "../../src/testing/commands.ts";
import type { StateMachineReplica } from "../../src/testing/index.ts";
import { SqliteSubject } from "../sqlite/sqlite-subject.ts";
import { KEYS, leaseAction, waitMs, write } from "./command-arbitraries.ts";
import { assertModelled, ModelLog } from "./model-log.ts";
import { LEASE_ID, LINES, transactionOfSteps } from "./step-arbitraries.ts";

type Replica = Pick<StateMachineReplica, "machine" | "restart" | "restartAfterPowerCut">;
type Event = "none" | "read" | "flush" | "restart" | "cutPower" | "snapshot";

const QUERIES: readonly ScanQuery[] = [
  prefix(""),
  prefix("", { reverse: true }),
  ...LINES.flatMap((line) => [prefix(line, { limit: 1 }), prefix(line, { limit: 0 })]),
];

const round = fc.record({
  waitMs,
  /** Proposes the end of all leases and keys, as a leader does for those that are due. */
  isExpiring: fc.constantFrom(false, false, true),
  action: fc.oneof(
    { weight: 12, arbitrary: transactionOfSteps },
    { weight: 1, arbitrary: write },
    { weight: 1, arbitrary: leaseAction },
  ),
  // Without an event, the next round belongs to the same batch.
  event: fc.oneof(
    { weight: 8, arbitrary: fc.constantFrom<Event>("none", "read") },
    { weight: 2, arbitrary: fc.constant<Event>("flush") },
    { weight: 1, arbitrary: fc.constantFrom<Event>("restart", "cutPower", "snapshot") },
  ),
});

/** Applies the entries that the machine lacks, and compares their results and the state with the model. */
async function catchUp(machine: KeyValueStateMachine, name: string, run: ModelLog): Promise<void> {
  await run.applyTo(machine, name);
  const atOtherTimes = [0, run.model.logTimeMs + 1_000].flatMap((logTimeMs) =>
    [0, 1_000].map((limit) => prefix("", { limit, logTimeMs })),
  );
  run.compare(machine, name, [...QUERIES, ...atOtherTimes], KEYS);
}

/** @returns all results */
export async function stepsMatchModel(seed: number, numRuns: number): Promise<readonly CommandResult[]> {
  const subject = new SqliteSubject({ maintenance: "inline" });
  const all: CommandResult[] = [];
  const level = fc.constantFrom(WRITE_LEVELS.deadlines, WRITE_LEVELS.expiryIndex, WRITE_LEVELS.coordination);
  const rounds = fc.array(round, { minLength: 50, maxLength: 60 });
  const property = fc.property(level, rounds, async (firstLevel, chosen) => {
    const run = new ModelLog();
    const { log, model } = run;
    const backends = [
      new Backend("memory", memoryReplica(), memoryReplica()),
      new Backend("SQLite", await subject.openReplica(), await subject.openReplica()),
    ] as const;
    run.add({ kind: "raiseWriteLevel", level: firstLevel });
    for (const { waitMs: ms, isExpiring, action, event } of chosen) {
      log.logTimeMs += ms;
      const leaseIds = [...model.leases(), ...model.unlistedLeases()]
        .map(({ leaseId }) => leaseId)
        .sort((a, b) => a - b);
      if (!leaseIds.includes(LEASE_ID)) run.add({ kind: "leaseGrant", leaseId: LEASE_ID, ttlMs: 5_000 });
      if (isExpiring && leaseIds.length > 0) run.add({ kind: "expireLeases", leaseIds });
      const keys = model.deadlines().map(({ key }) => key);
      if (isExpiring && keys.length > 0) run.add({ kind: "expireKeys", keys });
      // A random step seldom names both a key and its time to live.
      const last = keys.at(-1) ?? "";
      const expiry = model.get(last)?.expiry;
      if (expiry !== undefined && ms === 99) run.add(transactionOf({ kind: "touch", key: last, ttlMs: expiry.ttlMs }));
      run.add(action);
      if (event !== "none") for (const backend of backends) await backend.undergo(event, run);
    }
    for (const { machine, name } of backends) {
      await catchUp(machine, name, run);
      assertModelled(historyOf(machine), model.history, 0, `${name}, the history`);
    }
    expect(await backends[0].machine.checksum()).toBe(await backends[1].machine.checksum());
    all.push(...run.results);
  });
  // Shrinking would take minutes, and the failure names the first command that differs.
  await fc.assert(property, { seed, numRuns, endOnFailure: true, plugins: [fc.afterEach(() => subject.dispose())] });
  return all;
}

/** Two replicas. One applies the log, until the other takes over by a snapshot that replaces its outdated state. */
class Backend {
  readonly name: string;
  #current: Replica;
  #behind: Replica;

  constructor(name: string, current: Replica, behind: Replica) {
    this.name = name;
    this.#current = current;
    this.#behind = behind;
  }

  get machine(): KeyValueStateMachine {
    return this.#current.machine;
  }

  async undergo(event: Event, run: ModelLog): Promise<void> {
    await catchUp(this.machine, this.name, run);
    if (event === "read") return;
    if (event === "flush") assert.equal((await this.machine.flush()).kind, "flushed");
    else if (event === "restart") await this.#current.restart();
    else if (event === "cutPower") await this.#current.restartAfterPowerCut();
    else {
      await takenSnapshot(this.machine);
      await installFrom(this.machine, this.#behind.machine);
      [this.#current, this.#behind] = [this.#behind, this.#current];
    }
    await catchUp(this.machine, `${this.name} after ${event}`, run);
  }
}

function memoryReplica(): Replica {
  const disk = new MemoryStateDisk();
  const reopen = (end: "kill" | "cutPower") => (): Promise<void> => {
    disk[end]();
    replica.machine = createMemoryStateMachine({ disk });
    return Promise.resolve();
  };
  const replica = {
    machine: createMemoryStateMachine({ disk }),
    restart: reopen("kill"),
    restartAfterPowerCut: reopen("cutPower"),
  };
  return replica;
}
