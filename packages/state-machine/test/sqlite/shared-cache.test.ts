import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import BetterSqlite3 from "better-sqlite3";
import { expect, onTestFinished, test, vi } from "vitest";
import { EntryCache } from "../../src/sqlite/memtable/entry-cache.ts";
import { CacheReader, shareCache } from "../../src/sqlite/memtable/internal.ts";
import { applied, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { textOf } from "../../src/testing/log-script.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });

async function scratchDirectory(): Promise<string> {
  const directory = await newDirectory();
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
}

async function openShared(directory?: string) {
  const machine = await openMachine({
    isCallerTrusted: true,
    directory: directory ?? (await scratchDirectory()),
    maintenance: "inline",
  });
  onTestFinished(() => machine.close());
  let reader!: CacheReader;
  const shared = shareCache(machine, (part) => {
    if (part.kind === "header") reader = new CacheReader(part);
    else reader.add(part);
  });
  shared.setAlone(true);
  const textsOf = (...keys: string[]) =>
    reader.read(keys, Infinity)?.entries.map((entry) => entry && textOf(entry.value));
  return { machine, shared, reader, textsOf };
}

/** The stored entry of `bad` is damaged. That of `good` is in the cache. */
async function openWithDamagedRow() {
  const [directory, log] = [await scratchDirectory(), new LogScript()];
  const first = await openMachine({ directory, maintenance: "inline" });
  await applied(first, log.sets(["good", "bad"]));
  await first.close();
  new BetterSqlite3(join(directory, "state.sqlite")).exec("UPDATE entries SET version = 9 WHERE key = 'bad'").close();
  const opened = await openShared(directory);
  expect(opened.textsOf("good")).toBeUndefined();
  opened.machine.get("good");
  expect(opened.textsOf("good")).toEqual(["value of good"]);
  return { ...opened, log };
}

test("MSC2: a reader sees all of a batch with its revision, and nothing while it is applied", async () => {
  const { machine, reader, textsOf } = await openShared();
  const log = new LogScript();
  await applied(machine, [log.set("a", "1"), log.set("b", "1")]);
  const { put } = EntryCache.prototype;
  const seen: unknown[] = [];
  const spy = vi.spyOn(EntryCache.prototype, "put").mockImplementation(function (this: EntryCache, entry) {
    put.call(this, entry);
    seen.push(textsOf("a", "b"));
  });
  onTestFinished(() => spy.mockRestore());
  await applied(machine, [log.set("a", "2"), log.set("b", "2"), log.blank()]);
  expect(seen).toEqual([undefined, undefined]);
  const entries = [machine.get("a"), machine.get("b"), undefined];
  expect(reader.read(["a", "b", "c"], Infinity)).toStrictEqual({
    revision: 4,
    appliedIndex: 5,
    logTimeMs: machine.logTimeMs,
    lagMs: 0,
    entries,
  });
});

type Damaged = Awaited<ReturnType<typeof openWithDamagedRow>>;

test.each<[string, (opened: Damaged) => unknown]>([
  ["a read has found damage", ({ machine }) => expect(() => machine.get("bad")).toThrow(CORRUPT)],
  ["a batch has met damage", ({ machine, log }) => machine.apply([log.set("good", "half"), log.set("bad", "half")])],
  ["the state differs from that of others", ({ machine }) => machine.markDamaged?.("it differs")],
  ["an entry cannot be decoded", ({ machine, log }) => machine.apply([log.garbage()])],
  ["the machine is closed", ({ machine }) => machine.close()],
])("MSC3: nothing is read after %s", async (_, event) => {
  const opened = await openWithDamagedRow();
  await event(opened);
  expect([opened.reader.isReadable(), opened.reader.isReadable({ revision: 0, logTimeMs: 0 })]).toEqual([false, false]);
});

test("MSC3: a node with other members serves only reads that accept its revision", async () => {
  const { shared, reader } = await openWithDamagedRow();
  shared.setAlone(false);
  const revisions = [...[1, 2, 3].map((revision) => ({ revision, logTimeMs: 0 })), "latest"].map(
    (oldest) => reader.read(["good"], Infinity, false, oldest)?.revision,
  );
  expect(revisions).toEqual([2, 2, undefined, undefined]);
});

test("MSC3: nothing is read while a snapshot replaces the state, and afterwards only the new state", async () => {
  const { machine, log, reader, textsOf } = await openWithDamagedRow();
  log.set("good", "newer");
  const source: KeyValueStateMachine = (await openShared()).machine;
  await applied(source, log.entries);
  await takenSnapshot(source);
  const { moveTo } = EntryCache.prototype;
  const wasReadable: boolean[] = [];
  const spy = vi.spyOn(EntryCache.prototype, "moveTo").mockImplementation(function (this: EntryCache, shared) {
    wasReadable.push(reader.isReadable());
    moveTo.call(this, shared);
  });
  onTestFinished(() => spy.mockRestore());
  await installFrom(source, machine);
  expect([wasReadable, textsOf("good")]).toEqual([[false], undefined]);
  machine.get("good");
  expect(reader.read(["good"], Infinity)).toEqual({
    revision: 3,
    appliedIndex: 3,
    logTimeMs: source.logTimeMs,
    lagMs: 0,
    entries: [source.get("good")],
  });
});

test("MSC3: reads go on when a snapshot has repaired the damage", async () => {
  const { machine, log, reader } = await openWithDamagedRow();
  machine.markDamaged?.("it differs");
  const { machine: source } = await openShared();
  await applied(source, log.entries);
  await takenSnapshot(source);
  await installFrom(source, machine);
  expect(reader.isReadable()).toBe(true);
});
