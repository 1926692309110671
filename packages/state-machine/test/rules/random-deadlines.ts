/**
 * Many keys with deadlines against the reference model, while the write level rises from 0 to 7. The keys are spread over
 * the file, frozen memtables and the active one, and the machines restart and install snapshots.
 */
import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryStateMachine, MemoryStateDisk } from "../../src/memory/index.ts";
import { InlineMaintenance } from "../../src/sqlite/maintenance/inline-maintenance.ts";
import type { Maintenance } from "../../src/sqlite/maintenance/maintenance.ts";
import { MemoryQueries } from "../../src/sqlite/queries/memory-queries.ts";
import { SqlStatementGate } from "../../src/sqlite/queries/sql-statement-gate.ts";
import { performSqlTask } from "../../src/sqlite/queries/sql-task.ts";
import { historyOf, installFrom, prefix, takenSnapshot } from "../../src/testing/applying.ts";
import { assembleMachine, newDirectory } from "../sqlite/sqlite-subject.ts";
import { someAction, someKeys, someRange, someScan } from "./bulk-commands.ts";
import { assertModelled, ModelLog } from "./model-log.ts";

const ROUNDS = 60;
const EVENTS = ["read", "read", "read", "freeze", "freeze", "flush", "flush", "restart", "snapshot"] as const;

/** The two backends. Flushes of the one on SQLite can be held, so that its frozen memtables stay. */
class Machines {
  readonly #root: string;
  #directory: string;
  #held: PromiseWithResolvers<void> | undefined;
  readonly #checksums: Promise<string[]>[] = [];
  disk = new MemoryStateDisk();
  memory = createMemoryStateMachine({ disk: this.disk });
  sqlite!: KeyValueStateMachine;

  constructor(root: string) {
    this.#root = root;
    this.#directory = join(root, "0");
  }

  get databasePath(): string {
    return join(this.#directory, "state.sqlite");
  }

  async open(): Promise<void> {
    const inline = new InlineMaintenance();
    const writing: Maintenance = {
      run: async (task) => {
        await this.#held?.promise;
        return inline.run(task);
      },
      close: () => inline.close(),
    };
    this.sqlite = await assembleMachine(this.#directory, { writing });
  }

  /** A checksum freezes the active memtable, and waits for its flush. */
  async freeze(): Promise<void> {
    this.#held ??= Promise.withResolvers();
    this.#checksums.push(Promise.all([this.sqlite.checksum(), this.memory.checksum()]));
    await setImmediate();
  }

  async flush(): Promise<void> {
    await this.freeze();
    this.release();
    for (const [sqlite, memory] of await Promise.all(this.#checksums.splice(0))) assert.equal(sqlite, memory);
  }

  release(): void {
    this.#held?.resolve();
    this.#held = undefined;
  }

  async restart(): Promise<void> {
    await this.sqlite.close();
    await this.open();
    await this.memory.flush();
    this.disk.cutPower();
    this.memory = createMemoryStateMachine({ disk: this.disk });
  }

  /** Replaces both machines by new ones, which install their snapshots. */
  async replace(name: string): Promise<void> {
    const { sqlite, memory } = this;
    this.#directory = join(this.#root, name);
    await this.open();
    this.disk = new MemoryStateDisk();
    this.memory = createMemoryStateMachine({ disk: this.disk });
    for (const [source, target] of [
      [sqlite, this.sqlite],
      [memory, this.memory],
    ] as const) {
      await takenSnapshot(source);
      await installFrom(source, target);
      await source.close();
    }
  }
}

/** Compares the answers to SQL queries with the model. The file must have the whole log. */
function compareQueries({ databasePath, disk }: Machines, { model }: ModelLog, random: SeededRandom): void {
  const keyPrefixes = random.pick([[], [], ["k/"], ["k/00", "k/1"]]);
  const isVisible = (key: string): boolean =>
    keyPrefixes.length === 0 || keyPrefixes.some((one) => key.startsWith(one));
  const live = model.scan(prefix("", { limit: 10_000 })).entries.filter(({ key }) => isVisible(key));
  const deadlines = new Map(model.deadlines().map(({ key, deadlineMs }) => [key, deadlineMs]));
  const { start, end } = someRange(random);
  const inRange = live.filter(({ key }) => key >= start && key < end);
  const leaseId = random.pick([1, random.below(1_500)]);
  const expectations: [string, unknown[][]][] = [
    ["SELECT count(*) FROM kv", [[live.length]]],
    [`SELECT count(*) FROM kv WHERE key >= '${start}' AND key < '${end}'`, [[inRange.length]]],
    [
      `SELECT key FROM kv WHERE lease_id = ${leaseId}`,
      live.flatMap((one) => (one.leaseId === leaseId ? [[one.key]] : [])),
    ],
    [
      "SELECT key, lease_id, deadline_ms FROM kv",
      live.map((entry) => [entry.key, entry.leaseId ?? null, deadlines.get(entry.key) ?? null]),
    ],
  ];
  if (model.level >= 7 && keyPrefixes.length === 0) {
    expectations.push([
      "SELECT lease_id, key_count FROM leases",
      model.leases().map((one) => [one.leaseId, one.keyCount]),
    ]);
  }
  const [gate, inMemory] = [new SqlStatementGate(), new MemoryQueries()];
  for (const [sql, rows] of expectations) {
    const reading = { sql, parameters: [], keyPrefixes, appliedIndexMin: 0, deadlineMs: 30_000 };
    const outcome = performSqlTask({ ...reading, databasePath, isFileVerified: true }, gate);
    assertModelled(outcome.kind === "read" ? outcome.result.rows : outcome, rows, 0, `SQLite, ${sql}`);
    assertModelled(inMemory.read(disk.contents, reading).rows, rows, 0, `memory, ${sql}`);
  }
  inMemory.close();
}

/** @returns how many rounds ended with more than a block of expired keys still stored */
export async function deadlinesMatchModel(seed: number): Promise<number> {
  const random = new SeededRandom(seed);
  const root = await newDirectory();
  const [run, machines] = [new ModelLog(), new Machines(root)];
  const { log, model } = run;
  const raises = new Map([
    [random.below(8), 2],
    [random.pick([0, 8, 16, 30]), 7],
  ]);
  const compare = async (when: string): Promise<void> => {
    const scans = Array.from({ length: 6 }, () => someScan(random, model.logTimeMs));
    const keys = someKeys(random, 20);
    for (const name of ["memory", "sqlite"] as const) {
      await run.applyTo(machines[name], name);
      run.compare(machines[name], `${name} ${when}`, scans, keys);
    }
  };
  let crowdedCount = 0;
  await machines.open();
  try {
    for (let round = 0; round < ROUNDS; round += 1) {
      const level = raises.get(round);
      if (level !== undefined) run.add({ kind: "raiseWriteLevel", level });
      for (let count = random.between(1, 4); count > 0; count -= 1) {
        log.logTimeMs += random.pick([0, 0, 1, 99, 100, 200, 700]);
        run.add(someAction(random, model));
      }
      const event = random.pick(EVENTS);
      await compare(`before ${event}`);
      if (event === "freeze") await machines.freeze();
      else if (event !== "read") await machines.flush();
      if (event === "flush") compareQueries(machines, run, random);
      if (event === "restart") await machines.restart();
      if (event === "snapshot") await machines.replace(`${round + 1}`);
      if (event !== "read") await compare(`with ${event}`);
      if (model.level >= 7 && (model.deadlines()[100]?.deadlineMs ?? Infinity) <= model.logTimeMs) crowdedCount += 1;
    }
    await machines.flush();
    for (const name of ["memory", "sqlite"] as const) assertModelled(historyOf(machines[name]), model.history, 0, name);
    return crowdedCount;
  } finally {
    machines.release();
    await machines.sqlite.close();
    await rm(root, { recursive: true });
  }
}
