/** Scans rely on verified blocks of keys and on runs of deleted keys, which both stay in memory between reads. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine, ScanQuery, TransactionOperation, WriteCommand } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import BetterSqlite3 from "better-sqlite3";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { applied, installFrom, prefix, range, takenSnapshot } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { bytesOf } from "../../src/testing/log-script.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });
/** About 16 blocks. */
const KEY_COUNT = 1_000;
const keyOf = (number: number): string => `key/${String(number).padStart(4, "0")}`;

let root: string;
let log: LogScript;
let machine: KeyValueStateMachine;
/** Has snapshots for `machine`. */
let donor: KeyValueStateMachine;
let truth: KeyValueStateMachine;

beforeEach(async () => {
  root = await newDirectory();
  log = new LogScript();
  truth = createMemoryStateMachine();
  machine = await openMachine({ directory: join(root, "machine"), maintenance: "inline" });
  donor = await openMachine({ directory: join(root, "donor"), maintenance: "inline" });
  await write(setRange(0, KEY_COUNT / 2));
  await write(setRange(KEY_COUNT / 2, KEY_COUNT));
  await machine.flush();
});

afterEach(async () => {
  await Promise.all([machine.close(), donor.close()]);
  await rm(root, { recursive: true });
});

function steps(...success: readonly TransactionOperation[]): WriteCommand {
  return { kind: "transaction", compares: [], success, failure: [] };
}

function setRange(from: number, to: number): WriteCommand {
  const value = bytesOf(String(log.nextIndex));
  return steps(
    ...Array.from({ length: to - from }, (_, at) => ({ kind: "set", key: keyOf(from + at), value }) as const),
  );
}

function deleteRange(from: number, to: number) {
  return { kind: "deleteRange", range: { kind: "range", start: keyOf(from), end: keyOf(to) } } as const;
}

async function write(command: WriteCommand, machines = [machine, donor]): Promise<void> {
  const entries = [log.write(command)];
  const expected = await applied(truth, entries);
  for (const each of machines) expect(await applied(each, entries)).toEqual(expected);
}

async function installSnapshot(): Promise<void> {
  await takenSnapshot(donor);
  await installFrom(donor, machine);
}

/** Each query runs twice: the first time fills the caches, and the second uses them. */
function expectRightReads(from: number, to: number): void {
  const [start, end] = [keyOf(from), keyOf(to)];
  const queries: readonly ScanQuery[] = [
    range(start, end, { limit: 3 }),
    range(start, end, { limit: 3, reverse: true }),
    range(start, end, { keysOnly: true }),
    range(start, end, { limit: 0 }),
    prefix("key/", { limit: 0 }),
  ];
  for (const query of [...queries, ...queries]) {
    expect(JSON.stringify(machine.scan(query)), JSON.stringify(query)).toBe(JSON.stringify(truth.scan(query)));
  }
  for (const key of [start, `${start}+`, end]) expect(machine.get(key)).toEqual(truth.get(key));
}

/** Changes that make or break a run of deleted keys, from this key on. */
function randomChange(random: SeededRandom, from: number): WriteCommand {
  const to = from + random.between(40, 120);
  const inside = keyOf(random.between(from, from + 40));
  const value = bytesOf("again");
  const scan = { kind: "scan", range: deleteRange(from, to + 5).range, limit: 1 } as const;
  return random.pick<WriteCommand>([
    deleteRange(from, to),
    deleteRange(from, to),
    setRange(from, to),
    { kind: "set", key: inside, value },
    { kind: "set", key: `${inside}+`, value },
    // The scan finds a run, whose keys return because the last step is refused.
    steps(deleteRange(from, to), scan, { kind: "set", key: "refused", value, leaseId: 404 }),
  ]);
}

test("MM4: scans, counts and gets are current after every change, flush, snapshot and repair", async () => {
  const random = new SeededRandom(1);
  for (let round = 0; round < 120; round += 1) {
    const from = random.pick([100, 130, 600]);
    const event = random.below(12);
    const flushing = event === 0 ? machine.flush() : undefined;
    // Only the snapshot tells the machine of this change.
    const isMissed = event === 1 || event === 2;
    expectRightReads(from - 10, from + 200);
    await write(randomChange(random, from), isMissed ? [donor] : [machine, donor]);
    if (event === 2) machine.markDamaged?.("it differs from the others");
    if (isMissed) await installSnapshot();
    expectRightReads(from - 10, from + 200);
    await flushing;
    if (event === 3) await machine.flush();
  }
  expect(await machine.checksum()).toBe(await truth.checksum());
});

/** Removes a row behind the back of the machine, which sees the file again after its next flush. */
async function loseKey(number: number): Promise<void> {
  const database = new BetterSqlite3(join(root, "machine", "state.sqlite"));
  expect(database.prepare("DELETE FROM entries WHERE key = ?").run(keyOf(number)).changes).toBe(1);
  database.close();
  await write({ kind: "set", key: "other", value: bytesOf("") });
  await machine.flush();
}

test("MQ9: a key that is lost after its block was verified is reported on every read, until a repair", async () => {
  expectRightReads(490, 510);
  await loseKey(500);
  for (let round = 0; round < 2; round += 1) {
    for (const options of [{}, { reverse: true }, { keysOnly: true }, { limit: 0 }]) {
      expect(() => machine.scan(range(keyOf(490), keyOf(510), options))).toThrow(CORRUPT);
    }
    expectRightReads(0, 300);
    expectRightReads(700, KEY_COUNT);
  }
  await installSnapshot();
  expectRightReads(490, 510);
});

test("MQ9: a scan that skips a run of deleted keys reports a key that is lost behind it", async () => {
  await loseKey(500);
  await write(deleteRange(0, 300));
  expectRightReads(0, 350);
  for (let round = 0; round < 2; round += 1) expect(() => machine.scan(prefix("key/"))).toThrow(CORRUPT);
  await installSnapshot();
  expectRightReads(0, KEY_COUNT);
});
