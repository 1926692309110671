import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import BetterSqlite3 from "better-sqlite3";
import { afterAll, beforeAll, expect, test } from "vitest";
import { hashOf } from "../../src/sqlite/database/key-blocks.ts";
import { mayContain } from "../../src/sqlite/database/key-filter.ts";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { openSqliteStateMachine } from "../../src/sqlite/index.ts";
import { applied, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { boundSet, grantOf } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });
/** Long enough for an index with an interior page. */
const KEYS = Array.from({ length: 400 }, (_, item) => `key/${(item * 7) % 400}/`.padEnd(60, "."));
const log = new LogScript();
const truth = createMemoryStateMachine();
let [root, directory] = ["", ""];

const scanOf = (prefix: string, options = {}) => ({
  ...({ range: { kind: "prefix", prefix }, limit: 1_000, reverse: false, keysOnly: false, after: undefined } as const),
  ...options,
});

beforeAll(async () => {
  root = await newDirectory();
  directory = join(root, "copy");
  log.sets([...KEYS, ...KEYS.slice(0, 100)]);
  for (const command of [grantOf(7), grantOf(8), grantOf(9), boundSet("a", 7), boundSet("b", 7), boundSet("c", 8)]) {
    log.write(command);
  }
  log.command({ kind: "openSession" });
  const machine = await openMachine({ directory: join(root, "intact"), maintenance: "inline" });
  for (const each of [machine, truth]) await applied(each, log.entries);
  await machine.close();
});
afterAll(() => rmSync(root, { recursive: true }));

function copy(): string {
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(root, "intact"), directory, { recursive: true });
  return join(directory, "state.sqlite");
}

const READS: readonly ((machine: KeyValueStateMachine) => unknown)[] = [
  // In this order each of them reads from the file: later reads find in the cache what earlier ones have verified.
  (machine) => machine.scan(scanOf("key/", { reverse: true, keysOnly: true })),
  (machine) => machine.scan(scanOf("key/1")),
  (machine) => KEYS.filter((key) => key < "key/3").map((key) => machine.get(key)),
  (machine) => machine.scan(scanOf("")),
  (machine) => ["", "key/1", "key/25"].map((prefix) => machine.scan(scanOf(prefix, { limit: 0 }))),
  (machine) => [machine.leases(0, 9), machine.leaseKeys(7, 9), machine.leaseKeys(8, 9)],
  (machine) => machine.checksum(),
];

test("MQ9: a flipped bit in the structure of any page gives the right answers or a refusal", async () => {
  const bytes = readFileSync(copy());
  const random = new SeededRandom(1);
  const pageBytes = bytes.readUInt16BE(16);
  const expected = await Promise.all(READS.map(async (read) => JSON.stringify(await read(truth))));
  let refusedCount = 0;
  for (let flip = 0; flip < 120; flip += 1) {
    const page = random.between(1, bytes.length / pageBytes - 1) * pageBytes;
    const pointer = page + (bytes[page] < 10 ? 12 : 8) + 2 * random.below(Math.max(1, bytes.readUInt16BE(page + 3)));
    const cell = page + (bytes.readUInt16BE(Math.min(pointer, page + pageBytes - 2)) % (pageBytes - 90));
    const at = random.pick([
      page + 4,
      page + random.below(12),
      pointer + 1,
      cell + random.below(12),
      cell + random.below(90),
    ]);
    writeFileSync(copy(), bytes.with(at, bytes[at] ^ (1 << random.below(8))));
    const opened = await openSqliteStateMachine({ directory, maintenance: "inline" });
    if (opened.kind === "fault") continue;
    for (const [place, read] of READS.entries()) {
      const [outcome] = await Promise.allSettled([(async () => JSON.stringify(await read(opened.machine)))()]);
      if (outcome.status === "fulfilled") {
        expect(outcome.value === expected[place], `read ${place} at ${at}`).toBe(true);
      } else {
        expect(outcome.reason).toEqual(CORRUPT);
        refusedCount += 1;
      }
    }
    await opened.machine.close();
  }
  expect(refusedCount).toBeGreaterThan(50);
}, 60_000);

function changed(sql: string): void {
  new BetterSqlite3(copy()).exec(sql).close();
}

test.each(["version = 3", "create_revision = 2", "mod_revision = 2"])(
  "MQ9: an entry with %s is refused",
  async (set) => {
    changed(`UPDATE entries SET ${set} WHERE key = '${KEYS[0]}'`);
    const machine = await openMachine({ directory, maintenance: "inline" });
    expect(() => machine.get(KEYS[0])).toThrow(CORRUPT);
    expect(() => machine.scan(scanOf("key/0", { keysOnly: true }))).toThrow(CORRUPT);
    expect(machine.get("a")).toEqual(truth.get("a"));
    await machine.close();
  },
);

/** The table is strict, but a flipped bit can give a cell any type. */
function changedLoosely(set: string): void {
  const file = new BetterSqlite3(copy()).unsafeMode();
  const replace = (from: string, to: string): string =>
    `PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, '${from}', '${to}') WHERE name = 'entries';` +
    "PRAGMA writable_schema = RESET;";
  file.exec(replace(") STRICT", "/**/)"));
  file.exec(`UPDATE entries SET ${set} WHERE key = '${KEYS[0]}'`);
  file.exec(replace("/**/)", ") STRICT")).close();
}

test.each([
  "value = x'01'",
  "value = zeroblob(5000)",
  "value = CAST(value AS TEXT)",
  "version = x'ff00'",
  "version = x'00'",
  "version = 'one'",
  "version = 2.5",
])("MQ9: a scan refuses an entry with %s, and reads its neighbours", async (set) => {
  changedLoosely(set);
  const machine = await openMachine({ directory, maintenance: "inline" });
  for (const reverse of [false, true]) expect(() => machine.scan(scanOf("key/", { reverse }))).toThrow(CORRUPT);
  expect(machine.scan(scanOf("key/1"))).toEqual(truth.scan(scanOf("key/1")));
  await machine.close();
});

test("MQ9: a lost key is not taken for an absent one, also after a flush has changed its neighbours", async () => {
  changed(`DELETE FROM entries WHERE key = '${KEYS[0]}'`);
  const machine = await openMachine({ directory });
  await applied(machine, [{ ...new LogScript().write({ kind: "delete", key: KEYS[343] }), index: log.nextIndex }]);
  await machine.flush();
  const query = {
    sql: "SELECT count(*) FROM kv",
    parameters: [],
    keyPrefixes: [],
    appliedIndexMin: 0,
    deadlineMs: 30_000,
  };
  await expect(machine.sql?.read(query)).rejects.toEqual(CORRUPT);
  expect(() => machine.get(KEYS[0])).toThrow(CORRUPT);
  for (const options of [{}, { reverse: true }, { limit: 0 }]) {
    expect(() => machine.scan(scanOf("key/0", options))).toThrow(CORRUPT);
  }
  expect(await machine.takeSnapshot()).toMatchObject({ kind: "fault", fault: { code: "corrupt" } });
  await machine.close();
});

test.each(["sessions", "leases WHERE lease_id = 9", "summary"])(
  "a state that has lost %s is not opened",
  async (rows) => {
    changed(`DELETE FROM ${rows}`);
    expect(await openSqliteStateMachine({ directory, maintenance: "inline" })).toMatchObject({
      fault: { code: "corrupt" },
    });
  },
);

test("a state that was marked as damaged answers nothing, also after a restart, until a snapshot replaces it", async () => {
  copy();
  const marked = await openMachine({ directory, maintenance: "inline" });
  await takenSnapshot(marked);
  marked.markDamaged?.("it differs from the others");
  await marked.close();
  const machine = await openMachine({ directory, maintenance: "inline" });
  for (const read of READS) await expect((async () => read(machine))()).rejects.toEqual(CORRUPT);
  expect(await machine.openSnapshot()).toBeUndefined();
  expect(await machine.apply([{ ...log.entries[0], index: log.nextIndex }])).toMatchObject({ kind: "damaged" });
  const donor = await openMachine({ directory: join(root, "donor"), maintenance: "inline" });
  await applied(donor, log.entries);
  await takenSnapshot(donor);
  await installFrom(donor, machine);
  expect([machine.damage, await machine.checksum()]).toEqual([undefined, await truth.checksum()]);
  await Promise.all([donor.close(), machine.close()]);
});

test.each([
  ["changed", (path) => writeFileSync(path, readFileSync(path).fill(7, 5_000, 5_010))],
  ["cut short", (path) => writeFileSync(path, readFileSync(path).subarray(0, 5_000))],
  ["deleted", (path) => rmSync(path)],
])("a snapshot file that was %s is made again, also without a new entry", async (name, damage) => {
  copy();
  const machine = await openMachine({ directory, maintenance: "inline" });
  await takenSnapshot(machine);
  damage(globSync(join(directory, "snapshots/*")).find((path) => readFileSync(path).includes("SQLite format")));
  await (await machine.openSnapshot())?.close();
  await takenSnapshot(machine);
  const follower = await openMachine({ directory: join(root, name), maintenance: "inline" });
  await installFrom(machine, follower);
  expect(await follower.checksum()).toBe(await truth.checksum());
  await Promise.all([follower.close(), machine.close()]);
});

test("blocks of keys are split and joined, and scans and counts agree with those in memory", async () => {
  const [machine, memory] = [
    await openMachine({ directory: join(root, "blocks"), maintenance: "inline" }),
    createMemoryStateMachine(),
  ];
  const [random, script] = [new SeededRandom(2), new LogScript()];
  // Some sort differently by UTF-16 than by UTF-8, and some need escapes in JSON.
  const keyOf = (length: number) =>
    `k${Array.from({ length }, () => random.pick(["\u0000", '"', "b", "\uffee", "🌲"])).join("")}`;
  for (let round = 0; round < 30; round += 1) {
    const entries = script.sets(Array.from({ length: random.below(400) }, () => keyOf(random.between(3, 5))));
    const batch = [
      ...entries,
      script.write({
        kind: "deleteRange",
        range: { kind: "prefix", prefix: keyOf(random.between(round === 20 ? 0 : 1, round === 20 ? 0 : 2)) },
      }),
    ];
    for (const each of [machine, memory]) await applied(each, batch);
    await machine.flush();
    for (const options of [{ limit: 0 }, { limit: 150, reverse: true }, { limit: 150, after: keyOf(3) }]) {
      const query = scanOf(keyOf(random.below(3)), options);
      expect(machine.scan(query)).toEqual(memory.scan(query));
    }
  }
  expect(await machine.checksum()).toBe(await memory.checksum());
  await machine.close();
  const file = new BetterSqlite3(join(root, "blocks", "state.sqlite"));
  const [blockCount, keysMax, keyCount] = file
    .prepare("SELECT count(*), max(key_count), sum(key_count) FROM key_blocks")
    .raw()
    .get();
  file.close();
  expect([keysMax <= 96, blockCount <= keyCount / 16 + 1]).toEqual([true, true]);
});

test("the filter of a block has every key, and is built again when deleted keys crowd it", async () => {
  const machine = await openMachine({ directory: join(root, "filter"), maintenance: "inline" });
  const script = new LogScript();
  const keysOf = (round: number) => Array.from({ length: 40 }, (_item, number) => `${round}/${number}`);
  for (let round = 10; round < 40; round += 1) {
    const previous = script.write({ kind: "deleteRange", range: { kind: "prefix", prefix: `${round - 1}/` } });
    await applied(machine, [previous, ...script.sets(keysOf(round))]);
    await machine.flush();
  }
  await machine.close();
  const file = new BetterSqlite3(join(root, "filter", "state.sqlite"));
  const filters = file.prepare("SELECT key_filter FROM key_blocks").pluck().all();
  file.close();
  const passing = (round: number) => keysOf(round).filter((key) => mayContain(filters[0], hashOf(key))).length;
  expect([filters.length, passing(39)]).toEqual([1, 40]);
  expect(passing(10)).toBeLessThan(15);
});
