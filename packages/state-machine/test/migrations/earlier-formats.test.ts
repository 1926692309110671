/** The migration of state files at open, and the formats of snapshots. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TAR } from "@aspenjs/helpers/windows";
import BetterSqlite3 from "better-sqlite3";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { changeSchema } from "../../src/sqlite/database/state-schema.ts";
import { examineSqliteState } from "../../src/sqlite/index.ts";
import { digestFile } from "../../src/sqlite/maintenance/snapshot-tasks.ts";
import { convertForSending } from "../../src/sqlite/snapshots/sent-format.ts";
import { applied, historyOf, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { boundSet, grantOf, timedSet } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { fileIn, formatIn, killedMigrations, open } from "./killed-migrations.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });
let root;
let directory;

beforeEach(async () => {
  root = await newDirectory();
  directory = join(root, "state");
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(root, { recursive: true });
});

function change(folder, work) {
  const database = new BetterSqlite3(fileIn(folder));
  work(database);
  database.close();
}

/** Writes a state of this format. With 18 large values, its migration takes two transactions for the entries. */
async function writeState(format, largeCount = 0) {
  const log = new LogScript();
  log.membership([1]);
  log.command({ kind: "openSession" });
  for (let item = 0; item < largeCount; item += 1) log.set(`large/${item}`, "x".repeat(1_000_000));
  // The history forgets the large values.
  log.logTimeMs += 86_400_000;
  log.sets(Array.from({ length: 150 }, (_, item) => `key/${item}`));
  for (const command of [grantOf(7), boundSet("bound", 7), timedSet("timed")]) log.write(command);
  log.command({ kind: "raiseWriteLevel", level: 1 });
  const machine = await openMachine({ directory, maintenance: "inline" });
  await applied(machine, log.entries);
  const written = { log, checksum: await machine.checksum(), history: historyOf(machine) };
  await machine.close();
  change(directory, (database) => {
    if (format === 3) convertForSending(database);
    if (format !== 4) return;
    database.exec("UPDATE entries SET crc32 = crc32 % 4294967296");
    changeSchema(database, 4);
  });
  expect(formatIn(directory)).toBe(format);
  return written;
}

async function examinedChecksum(folder) {
  const scratchDirectory = join(root, "scratch");
  mkdirSync(scratchDirectory);
  const examination = await examineSqliteState({ directory: folder, scratchDirectory });
  rmSync(scratchDirectory, { recursive: true });
  return examination.checksum ?? examination;
}

async function expectNoKillLoses(checksum) {
  const instants = await killedMigrations(directory, root);
  expect(instants.length).toBeGreaterThan(4);
  for (const instant of [...instants, directory]) {
    expect(await examinedChecksum(instant), instant).toBe(checksum);
    const machine = await open(instant);
    expect(await machine.checksum(), instant).toBe(checksum);
    await machine.close();
    expect(formatIn(instant)).toBe(7);
    rmSync(instant, { recursive: true });
  }
}

test.for([
  { format: 3, largeCount: 18 },
  { format: 4, largeCount: 0 },
])("a migration of format $format that is killed at any point loses nothing", { timeout: 120_000 }, async (row) => {
  await expectNoKillLoses((await writeState(row.format, row.largeCount)).checksum);
});

test.for(["appended", "saved-again", "merging"])(
  "a migration of format 5 that is killed at any point loses nothing (%s)",
  async (sample) => {
    execFileSync(TAR, ["-xzf", join(import.meta.dirname, "saved-changes.tar.gz"), "-C", root]);
    directory = join(root, sample);
    await expectNoKillLoses(await examinedChecksum(directory));
  },
);

test("a migrated state keeps its history, and stores further writes", async () => {
  const { log, history } = await writeState(3);
  const machine = await openMachine({ directory, maintenance: "inline" });
  await applied(machine, log.sets(["a", "b"]));
  await machine.close();
  const again = await open(directory);
  expect([historyOf(again).slice(0, -2), again.get("b")?.key]).toEqual([history, "b"]);
  await again.close();
});

test("a damaged value stays damaged in the migration, and all other keys can be read", async () => {
  await writeState(3);
  change(directory, (database) => database.exec("UPDATE entries SET value = x'00' WHERE key = 'key/7'"));
  const machine = await open(directory);
  expect(machine.get("key/8")?.key).toBe("key/8");
  expect(() => machine.get("key/7")).toThrow(CORRUPT);
  await machine.close();
});

test("a file with a damaged index is not migrated, serves only system keys, and is replaced by a snapshot", async () => {
  const { log, checksum } = await writeState(3);
  change(directory, (database) => database.exec("VACUUM"));
  const bytes = readFileSync(fileIn(directory));
  // The first occurrence of the key is in the table or in its index, which then disagree.
  bytes.write("kez/77", bytes.indexOf("key/77"));
  writeFileSync(fileIn(directory), bytes);
  const machine = await open(directory);
  expect(() => machine.get("key/8")).toThrow(CORRUPT);
  expect(machine.scanSystem({ lower: "\0", upper: "\u0001" }, 10).entries).toHaveLength(1);
  expect(await machine.apply([{ ...new LogScript().set("a", "1"), index: log.nextIndex }])).toMatchObject({
    kind: "damaged",
  });
  await machine.flush();
  await machine.close();
  expect(readFileSync(fileIn(directory)).equals(bytes)).toBe(true);

  const [damaged, leader] = [
    await open(directory),
    await openMachine({ directory: join(root, "leader"), maintenance: "inline" }),
  ];
  await applied(leader, log.entries);
  await takenSnapshot(leader);
  await installFrom(leader, damaged);
  expect([damaged.damage, await damaged.checksum()]).toEqual([undefined, checksum]);
  await Promise.all([leader.close(), damaged.close()]);
});

test.for([
  { format: 3, kind: "installed" },
  { format: 4, kind: "rejected" },
  { format: 7, kind: "installed" },
])("a snapshot of format $format is $kind", async ({ format, kind }) => {
  const { log, checksum } = await writeState(format);
  change(directory, (database) => database.pragma("journal_mode = DELETE"));
  const leader = await openMachine({ directory: join(root, "leader"), maintenance: "inline" });
  await applied(leader, log.entries);
  const bytes = readFileSync(fileIn(directory));
  const meta = {
    ...(await takenSnapshot(leader)),
    byteLength: bytes.length,
    digest: await digestFile(fileIn(directory)),
  };
  const machine = await open(join(root, "follower"));
  const sink = await machine.receiveSnapshot(meta);
  await sink.write(new Uint8Array(bytes));
  expect(await sink.install()).toMatchObject({ kind });
  expect((await machine.checksum()) === checksum).toBe(kind === "installed");
  await Promise.all([leader.close(), machine.close()]);
});
