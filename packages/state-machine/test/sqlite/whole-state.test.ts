/** Backups, snapshots and restores, which read or write the whole state. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueEntry, KeyValueStateMachine } from "@aspenjs/kv";
import type { SnapshotReader } from "@aspenjs/ports";
import { decodeBackupEntries } from "@aspenjs/protocol/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import BetterSqlite3 from "better-sqlite3";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { openBuilder } from "../../src/sqlite/database/open-database.ts";
import { withDatabase } from "../../src/sqlite/database/state-files.ts";
import { openSqliteStateMachine } from "../../src/sqlite/index.ts";
import { digestFile } from "../../src/sqlite/maintenance/snapshot-tasks.ts";
import { SqliteStateBuilder } from "../../src/sqlite/sqlite-state-builder.ts";
import { applied, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { boundSet, grantOf } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });
/** More than one page of rows, and an index with an interior page. */
const KEYS = Array.from({ length: 600 }, (_, item) => `key/${(item * 7) % 600}/`.padEnd(40, "."));
const MIDDLE_BLOCK = "SELECT lower FROM key_blocks LIMIT 1 OFFSET (SELECT count(*) / 2 FROM key_blocks)";
const log = new LogScript();
const truth = createMemoryStateMachine();
let [root, directory] = ["", ""];

beforeAll(async () => {
  root = await newDirectory();
  directory = join(root, "copy");
  log.sets([...KEYS, 'k\u0000"', "k\uffee", "k🌲"]);
  for (const length of [0, 2_048, 2_049]) log.set(`length/${length}`, "\u0000".repeat(length));
  for (const command of [grantOf(7), grantOf(8), boundSet("bound/a", 7), boundSet("bound/b", 8)]) log.write(command);
  await applied(truth, log.entries);
  const machine = await openMachine({ directory: join(root, "original"), maintenance: "inline" });
  await applied(machine, log.entries);
  await machine.close();
});
afterAll(() => rmSync(root, { recursive: true }));

function copy(): string {
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(root, "original"), directory, { recursive: true });
  return join(directory, "state.sqlite");
}

async function entriesOf(reader: SnapshotReader, after = ""): Promise<KeyValueEntry[]> {
  const entries: KeyValueEntry[] = [];
  for (
    let page = await reader.entriesAfter(after);
    page !== undefined;
    page = await reader.entriesAfter(page.lastKey)
  ) {
    entries.push(...decodeBackupEntries(page.part));
  }
  return entries;
}

async function readerOf(machine: KeyValueStateMachine): Promise<SnapshotReader> {
  if (machine.openReader !== undefined) return machine.openReader();
  await takenSnapshot(machine);
  return (await (await machine.openSnapshot())?.openReader?.()) ?? expect.unreachable();
}

/** As text, which is compared much faster than objects. */
async function backupOf(machine: KeyValueStateMachine): Promise<string> {
  const reader = await readerOf(machine);
  const { revision, entryCount, keyCount, entryBytes, leaseParts } = reader.contents;
  const entries = await entriesOf(reader);
  await reader.close();
  const rows = entries.map(({ value, ...rest }) => [rest, Buffer.from(value).toString("base64")]);
  return JSON.stringify([revision, entryCount, keyCount, entryBytes, leaseParts, rows]);
}

test("a backup has what one of the memory backend has", async () => {
  copy();
  const machine = await openMachine({ directory });
  expect(await backupOf(machine)).toBe(await backupOf(truth));
  await machine.close();
});

test("a reader has the state of its moment, leaves no file, and outlives the machine", async () => {
  const machine = await openMachine({ directory: join(root, "moment"), maintenance: "inline" });
  const script = new LogScript();
  const keys = ["a", "b", "c", "d", "e"];
  await applied(
    machine,
    keys.map((key) => script.set(key, key.repeat(200_000))),
  );
  const reader = await readerOf(machine);
  await applied(machine, [script.set("b", "later"), script.set("f", "later")]);
  await machine.close();
  expect(readdirSync(join(root, "moment", "snapshots"))).toEqual([]);
  const found = await entriesOf(reader, "a");
  expect(found.map(({ key, value }) => [key, value.byteLength])).toEqual(keys.slice(1).map((key) => [key, 200_000]));
  await reader.close();
});

test("a flipped bit in any page gives the right backup and snapshot, or none", async () => {
  const bytes = readFileSync(copy());
  const random = new SeededRandom(3);
  const pageBytes = bytes.readUInt16BE(16);
  const [backup, checksum] = [await backupOf(truth), await truth.checksum()];
  let refusedCount = 0;
  for (let flip = 0; flip < 60; flip += 1) {
    const page = random.between(1, bytes.length / pageBytes - 1) * pageBytes;
    const pointer = page + (bytes[page] < 10 ? 12 : 8) + 2 * random.below(Math.max(1, bytes.readUInt16BE(page + 3)));
    const cell = page + (bytes.readUInt16BE(Math.min(pointer, page + pageBytes - 2)) % (pageBytes - 70));
    const at = random.pick([page + 4, pointer + 1, cell + random.below(12), cell + random.below(70)]);
    writeFileSync(copy(), bytes.with(at, bytes[at] ^ (1 << random.below(8))));
    const opened = await openSqliteStateMachine({ directory, maintenance: "inline" });
    if (opened.kind === "fault") continue;
    const { machine } = opened;
    const [made] = await Promise.allSettled([backupOf(machine)]);
    if (made.status === "fulfilled") expect(made.value === backup, `backup at ${at}`).toBe(true);
    else expect(made.reason).toEqual(CORRUPT);
    const taken = await machine.takeSnapshot();
    if (taken.kind === "fault") {
      expect(taken.fault).toEqual(CORRUPT);
      refusedCount += 1;
    } else {
      const member = await openMachine({ directory: join(directory, "member"), maintenance: "inline" });
      await installFrom(machine, member);
      expect(await member.checksum(), `snapshot at ${at}`).toBe(checksum);
      await member.close();
    }
    await machine.close();
  }
  expect(refusedCount).toBeGreaterThan(15);
}, 60_000);

/** Changes the last letter of a key in the pages of one index or table, which keeps the order of the keys. */
function changeKeyIn(path: string, name: string, key: string): void {
  const sql = "SELECT pgoffset, pgsize FROM dbstat WHERE name = ?";
  const pages = withDatabase(new BetterSqlite3(path), (database) => database.prepare(sql).raw().all(name));
  const bytes = readFileSync(path);
  const page = pages.map(([start, size]) => bytes.subarray(start, start + size)).find((each) => each.includes(key));
  page[page.indexOf(key) + key.length - 1] ^= 1;
  writeFileSync(path, bytes);
}

function change(path: string, sql: string): void {
  new BetterSqlite3(path).exec(sql).close();
}

test.each<[string, (path: string) => void]>([
  ["a changed value", (path) => change(path, `UPDATE entries SET value = x'00' WHERE key = '${KEYS[9]}'`)],
  [
    "a changed long value",
    (path) => change(path, "UPDATE entries SET value = zeroblob(3000) WHERE key = 'length/2049'"),
  ],
  ["a changed version", (path) => change(path, `UPDATE entries SET version = 2 WHERE key = '${KEYS[9]}'`)],
  ["a lost key", (path) => change(path, `DELETE FROM entries WHERE key = '${KEYS[9]}'`)],
  ["a lost last key", (path) => change(path, "DELETE FROM entries WHERE key = 'length/2049'")],
  ["a changed first entry", (path) => change(path, `UPDATE entries SET version = 2 WHERE key = 'bound/a'`)],
  ["a lost block of keys", (path) => change(path, `DELETE FROM key_blocks WHERE lower = (${MIDDLE_BLOCK})`)],
  ["a changed key in the index", (path) => changeKeyIn(path, "sqlite_autoindex_entries_1", KEYS[9])],
])("a state with %s gives no backup and no snapshot, and counts as damaged", async (_name, damage) => {
  damage(copy());
  const machine = await openMachine({ directory, maintenance: "inline" });
  await expect(backupOf(machine)).rejects.toEqual(CORRUPT);
  expect(machine.damage).toEqual(CORRUPT);
  expect(await machine.takeSnapshot()).toEqual({ kind: "fault", fault: CORRUPT });
  expect(readdirSync(join(directory, "snapshots"))).toEqual([]);
  await machine.close();
});

test("a state whose table has a row that is not in the index gives no snapshot", async () => {
  const path = copy();
  const sql = "SELECT pgoffset, pgsize FROM dbstat WHERE name = 'sqlite_autoindex_entries_1'";
  const pages = withDatabase(new BetterSqlite3(path), (database) => database.prepare(sql).raw().all());
  const before = readFileSync(path);
  change(path, "INSERT INTO entries VALUES ('stray', 1, 1, 1, NULL, 0, x'00', NULL, NULL)");
  const bytes = readFileSync(path);
  for (const [start, size] of pages) before.copy(bytes, start, start, start + size);
  writeFileSync(path, bytes);
  const machine = await openMachine({ directory, maintenance: "inline" });
  expect(await machine.takeSnapshot()).toEqual({ kind: "fault", fault: CORRUPT });
  await machine.close();
});

test("a state with a damaged index of leases gives no snapshot", async () => {
  changeKeyIn(copy(), "entries_by_lease", "bound/a");
  const machine = await openMachine({ directory, maintenance: "inline" });
  expect(await machine.takeSnapshot()).toEqual({ kind: "fault", fault: CORRUPT });
  await machine.close();
});

test.each(["inline", "thread"] as const)(
  "a snapshot with the right digest and a damaged entry is refused, and its staged copy removed (%s)",
  async (maintenance) => {
    copy();
    const donor = await openMachine({ directory, maintenance: "inline" });
    const taken = await takenSnapshot(donor);
    await donor.close();
    const path = join(directory, "snapshots", "snapshot-1.sqlite");
    change(path, `UPDATE entries SET value = x'00' WHERE key = '${KEYS[9]}'`);
    const bytes = readFileSync(path);
    const member = await openMachine({ directory: join(directory, "member"), maintenance });
    const sink = await member.receiveSnapshot({ ...taken, byteLength: bytes.length, digest: await digestFile(path) });
    await sink.write(bytes);
    expect(await sink.install()).toEqual({ kind: "rejected", reason: expect.stringContaining("checksum") });
    expect([member.fault, member.revision]).toEqual([undefined, 0]);
    expect(readdirSync(join(directory, "member")).filter((name) => name.includes("staged"))).toEqual([]);
    await member.close();
  },
);

test("a file that is being built has no journal, which would take as much space again", () => {
  const modeOf = (database) => database.pragma("journal_mode", { simple: true });
  expect(withDatabase(openBuilder(join(root, "built.sqlite")), modeOf)).toBe("off");
});

const builtEntry = (item: number, byteLength: number): KeyValueEntry => ({
  key: `built/${String(item).padStart(5, "0")}`,
  value: new Uint8Array(byteLength).fill(item),
  createRevision: 1,
  modRevision: item + 1,
  version: 2,
  ...(item === 5 ? { leaseId: 7 } : {}),
});
const BOOTSTRAP_STATE = {
  lastApplied: { term: 1, index: 20_000 },
  revision: 20_000,
  logTimeMs: 0,
  membership: { voters: [1], outgoingVoters: [], learners: [], nodes: [{ nodeId: 1, peerId: "peer", addresses: [] }] },
  leases: [{ leaseId: 7, ttlMs: 5_000, isOwnedByKey: false }],
};

test("a state that is built in several batches has all entries, and needs no upgrade", async () => {
  const entries = Array.from({ length: 17_000 }, (_, item) => builtEntry(item, item < 20 ? 250_000 : item % 3));
  const builder = await SqliteStateBuilder.create(join(root, "built"));
  for (const part of [entries.slice(0, 7), entries.slice(7)]) await builder.add(part);
  await builder.finish(BOOTSTRAP_STATE);
  const file = new BetterSqlite3(join(root, "built", "state.sqlite"));
  expect(withDatabase(file, (database) => database.pragma("user_version", { simple: true }))).toBe(7);
  const machine = await openMachine({ directory: join(root, "built"), maintenance: "inline" });
  const reader = await readerOf(machine);
  const textOf = ({ value, ...rest }: KeyValueEntry) => `${JSON.stringify(rest)} ${value.byteLength} ${value.at(-1)}`;
  expect((await entriesOf(reader)).map(textOf).join()).toBe(entries.map(textOf).join());
  await Promise.all([reader.close(), machine.close()]);
});

test("a batch that the thread cannot store fails the build", async () => {
  const builder = await SqliteStateBuilder.create(join(root, "twice"));
  await builder.add(Array.from({ length: 20 }, (_, item) => builtEntry(Math.max(1, item), 250_000)));
  await expect(builder.finish(BOOTSTRAP_STATE)).rejects.toEqual(CORRUPT);
  await builder.discard();
});
