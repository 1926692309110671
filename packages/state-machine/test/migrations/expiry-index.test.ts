/**
 * Compares this release with 0.8.0, which stores times to live in an expiry index. Release 0.8.0 made `expiry-index.tar.gz`
 * from a random log that rises from write level 1 to 6:
 *
 * - `rounds.json`: the commands in batches, each with the digest of its results and the checksum of the state after it;
 * - `state`: the state after the whole log, in format 6;
 * - `snapshot.sqlite`: the snapshot that it sends of that state.
 *
 * The log ends with the keys `z/timed/0` to `z/timed/199`. Those with even numbers are overdue, and the others have 59.9 s left.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TAR } from "@aspenjs/helpers/windows";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry } from "@aspenjs/ports";
import BetterSqlite3 from "better-sqlite3";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { digestFile } from "../../src/sqlite/maintenance/snapshot-tasks.ts";
import { applied, installFrom, openedSnapshot, prefix, readChunk, takenSnapshot } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { asEncoded } from "../rules/model-log.ts";
import { newDirectory } from "../sqlite/sqlite-subject.ts";
import { fileIn, formatIn, killedMigrations, open } from "./killed-migrations.ts";

interface Round {
  readonly entries: readonly LogEntry[];
  readonly results: string;
  readonly checksum: string;
}

const CORRUPT = expect.objectContaining({ code: "corrupt" });
const ALL = prefix("", { limit: 10_000 });
let [root, directory] = ["", ""];
let rounds: readonly Round[];

beforeEach(async () => {
  root = await newDirectory();
  directory = join(root, "state");
  execFileSync(TAR, ["-xzf", join(import.meta.dirname, "expiry-index.tar.gz"), "-C", root]);
  let index = 0;
  rounds = JSON.parse(readFileSync(join(root, "rounds.json"), "utf8")).map(({ commands, ...recorded }) => ({
    ...recorded,
    entries: commands.map((text: string) => {
      const command = new Uint8Array(Buffer.from(text, "latin1"));
      return { term: 1, index: (index += 1), payload: { kind: "command", command } };
    }),
  }));
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(root, { recursive: true });
});

function digestOf(results: unknown): string {
  const withSortedFields = (_name: string, value: unknown): unknown =>
    value?.constructor === Object
      ? Object.fromEntries(Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)))
      : value;
  return createHash("sha256")
    .update(JSON.stringify(asEncoded(results), withSortedFields))
    .digest("hex");
}

async function replayed(machine = createMemoryStateMachine()): Promise<KeyValueStateMachine> {
  for (const { entries } of rounds) {
    await applied(machine, entries);
    // Flushes decide which rows of the history a file still has, so they happen where they did in the recording.
    await machine.flush();
  }
  return machine;
}

/** Expects the recorded state, and then the same state as a replay has once write level 7 has ended the overdue keys. */
async function expectRecordedState(machine: KeyValueStateMachine): Promise<void> {
  const replay = await replayed();
  expect(await machine.checksum()).toBe(rounds.at(-1)?.checksum);
  expect(machine.scan(ALL)).toEqual(replay.scan(ALL));
  const raise = new LogScript().command({ kind: "raiseWriteLevel", level: 7 });
  for (const each of [machine, replay]) {
    await applied(each, [{ ...raise, index: each.appliedState.lastApplied.index + 1 }]);
  }
  expect(machine.scan(prefix("z/timed/", { limit: 0 })).count).toBe(100);
  expect(machine.get("z/timed/1")?.expiry).toEqual({ ttlMs: 60_000, deadlineMs: machine.logTimeMs + 59_900 });
  expect(machine.get("z/level 1/2")?.expiry?.ttlMs).toBe(864_000_000);
  expect([machine.scan(ALL), await machine.checksum()]).toEqual([replay.scan(ALL), await replay.checksum()]);
}

/** The schema and all rows of a file. */
function contentOf(path: string): unknown {
  const database = new BetterSqlite3(path, { readonly: true });
  const schema = database.prepare("SELECT type, name, sql FROM sqlite_schema ORDER BY name").raw().all() as string[][];
  const rows = schema.map(([type, name]) =>
    type === "table" ? database.prepare(`SELECT * FROM ${name} ORDER BY 1`).raw().all() : [],
  );
  const format = database.pragma("user_version", { simple: true });
  database.close();
  return asEncoded({ format, schema, rows });
}

test.for(["memory", "SQLite"])(
  "below write level 7, a log has the recorded results and checksums in %s",
  async (backend) => {
    const machine = backend === "memory" ? createMemoryStateMachine() : await open(join(root, "new"));
    for (const { entries, results, checksum } of rounds) {
      const found = { results: digestOf(await applied(machine, entries)), checksum: await machine.checksum() };
      expect(found, `from entry ${entries[0]?.index}`).toEqual({ results, checksum });
    }
    await machine.close();
  },
);

test("a migration of format 6 moves the times into the entries, also if it is killed at any point", async () => {
  expect(formatIn(directory)).toBe(6);
  const instants = await killedMigrations(directory, root);
  expect(instants.length).toBeGreaterThan(4);
  for (const instant of [...instants, directory]) {
    const machine = await open(instant);
    const index = machine.scanSystem({ lower: "\0ttl/", upper: "\0ttl0" }, 99).entries;
    expect(index.map(({ key }) => key)).toEqual(["\0ttl/n"]);
    await expectRecordedState(machine);
    await machine.close();
    expect(formatIn(instant)).toBe(7);
  }
});

test("a recorded snapshot is installed with its deadlines", async () => {
  const path = join(root, "snapshot.sqlite");
  const bytes = new Uint8Array(readFileSync(path));
  const meta = { ...(await takenSnapshot(await replayed())), byteLength: bytes.length, digest: await digestFile(path) };
  const machine = await open(join(root, "new"));
  const sink = await machine.receiveSnapshot(meta);
  await sink.write(bytes);
  expect(await sink.install()).toEqual({ kind: "installed" });
  await expectRecordedState(machine);
  await machine.close();
});

test.for(["migrated", "replayed"])(
  "a %s state sends a snapshot with the schema and rows of the recorded one",
  async (how) => {
    const machine = how === "migrated" ? await open(directory) : await replayed(await open(join(root, "new")));
    await takenSnapshot(machine);
    const source = await openedSnapshot(machine);
    const chunks = [];
    for (let offset = 0; offset < source.meta.byteLength; offset += 65_536) {
      chunks.push(await readChunk(source, offset));
    }
    await source.close();
    await machine.close();
    writeFileSync(join(root, "sent.sqlite"), Buffer.concat(chunks));
    expect(contentOf(join(root, "sent.sqlite"))).toEqual(contentOf(join(root, "snapshot.sqlite")));
  },
);

/** The last block of the index, which has the lease of `z/timed/199` as its last record. */
const LAST_BLOCK = "key = (SELECT max(key) FROM entries WHERE key < char(0) || 'ttl/c')";

test.for([
  [
    "a changed deadline",
    `UPDATE entries SET value = CAST(substr(value, 1, length(value) - 1) || ((substr(value, -1) + 1) % 10) AS BLOB) WHERE ${LAST_BLOCK}`,
  ],
  ["a lost block", `DELETE FROM entries WHERE ${LAST_BLOCK}`],
  ["a key that names another lease", "UPDATE entries SET lease_id = lease_id - 1 WHERE key = 'z/timed/199'"],
])("after %s, the migration gives the key no wrong deadline, and a snapshot repairs the state", async ([, sql]) => {
  new BetterSqlite3(fileIn(directory)).exec(sql).close();
  const machine = await open(directory);
  expect(() => machine.get("z/timed/199")).toThrow(CORRUPT);
  await expect(machine.checksum()).rejects.toEqual(CORRUPT);
  const leader = await replayed(await open(join(root, "leader")));
  await takenSnapshot(leader);
  await installFrom(leader, machine);
  await expectRecordedState(machine);
  await Promise.all([leader.close(), machine.close()]);
});

test("a flipped bit in the index of leases gives no key a wrong deadline in the migration", async () => {
  const file = new BetterSqlite3(fileIn(directory));
  const start = file.prepare("SELECT pgoffset FROM dbstat WHERE name = 'entries_by_lease'").pluck().get() as number;
  file.close();
  const bytes = readFileSync(fileIn(directory));
  const replay = await replayed();
  const raise = {
    ...new LogScript().command({ kind: "raiseWriteLevel", level: 7 }),
    index: replay.appliedState.lastApplied.index + 1,
  };
  await applied(replay, [raise]);
  // The key of the row in the index becomes `z/timed/111`, which exists, and `z/timed/11p`, which does not.
  for (const mask of [0x01, 0x40]) {
    const at = bytes.indexOf("z/timed/110", start) + 10;
    rmSync(directory, { recursive: true });
    mkdirSync(directory);
    writeFileSync(fileIn(directory), bytes.with(at, bytes[at] ^ mask));
    const machine = await open(directory);
    await machine.apply([raise]);
    const [outcome] = await Promise.allSettled([(async () => machine.scan(ALL))()]);
    await machine.close();
    if (outcome.status === "rejected") expect(outcome.reason).toEqual(CORRUPT);
    else expect(outcome.value.entries.map(({ key }) => key)).toEqual(replay.scan(ALL).entries.map(({ key }) => key));
  }
});
