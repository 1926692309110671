/** Counts of a file with enough blocks of keys for several parts, compared with the state machine in memory. */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import BetterSqlite3 from "better-sqlite3";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { applied, prefix, range } from "../../src/testing/applying.ts";
import { plainSet, timedSet, transactionOf } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const KEY_COUNT = 60_000;
const MIDDLE = "(SELECT lower FROM key_blocks LIMIT 1 OFFSET (SELECT count(*) / 2 FROM key_blocks))";
const keyAt = (position: number): string => `key/${100_000 + position}`;
const truth = createMemoryStateMachine();
const random = new SeededRandom(1);
let root = "";

beforeAll(async () => {
  root = await newDirectory();
  const machine = await openMachine({ directory: join(root, "intact"), maintenance: "inline" });
  const log = new LogScript();
  log.command({ kind: "raiseWriteLevel", level: 7 });
  const set = (key: string) => (random.below(4) === 0 ? plainSet(key) : timedSet(key, 1_000 + random.below(9_000)));
  const change = (key: string) => (random.below(2) === 0 ? set(key) : ({ kind: "delete", key } as const));
  // Later flushes add, renew and delete keys between stored ones, which divides and joins blocks.
  const rounds = [
    [set, 0, KEY_COUNT, 2],
    [set, 1, KEY_COUNT, 3],
    [change, 0, KEY_COUNT, 7],
    [(key: string) => ({ kind: "delete", key }) as const, 10_000, 12_000, 1],
  ] as const;
  let doneCount = 0;
  for (const [operationOf, start, end, step] of rounds) {
    const keys = Array.from({ length: (end - start) / step }, (_, at) => keyAt(start + at * step));
    while (keys.length > 0) log.write(transactionOf(...keys.splice(0, 1_000).map(operationOf)));
    for (const each of [machine, truth]) await applied(each, log.entries.slice(doneCount));
    doneCount = log.entries.length;
    await machine.flush();
  }
  await machine.close();
}, 60_000);
afterAll(() => rmSync(root, { recursive: true }));

async function openCopy(sql: string) {
  const directory = join(root, "copy");
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(root, "intact"), directory, { recursive: true });
  new BetterSqlite3(join(directory, "state.sqlite")).exec(sql).close();
  const machine = await openMachine({ directory, maintenance: "inline" });
  return { machine, [Symbol.asyncDispose]: () => machine.close() };
}

test("overlapping ranges have the right counts, at log times that rise, repeat and fall", async () => {
  await using copy = await openCopy("");
  const bounds = Array.from({ length: 12 }, () => keyAt(random.below(KEY_COUNT)));
  for (let count = 0; count < 200; count += 1) {
    const [start, end] = [random.pick(bounds), random.pick(bounds)].sort();
    const logTimeMs = truth.logTimeMs + random.pick([0, 999, 1_000, 1_001, 5_000, 5_001, 9_998, 10_000]);
    const query = range(start, end, { limit: 0, logTimeMs });
    expect(copy.machine.scan(query).count, JSON.stringify(query)).toBe(truth.scan(query).count);
  }
  expect(await copy.machine.checksum()).toEqual(await truth.checksum());
});

test.each([
  "UPDATE key_blocks SET key_count = key_count + 1",
  "UPDATE key_blocks SET floor_ms = floor_ms + 65536",
  "UPDATE key_blocks SET floor_ms = NULL",
  "UPDATE key_blocks SET count_check = NULL",
  "UPDATE key_blocks SET revision = revision + 1000",
  "UPDATE block_deadlines SET content = zeroblob(length(content))",
  "DELETE FROM key_blocks",
  "DELETE FROM block_deadlines",
])("MQ9: a count finds a block in its middle that is damaged by %s", async (sql) => {
  await using copy = await openCopy(`${sql} WHERE lower = ${MIDDLE}`);
  const query = prefix("key/", { limit: 0, logTimeMs: truth.logTimeMs + 5_000 });
  expect(() => copy.machine.scan(query)).toThrow(expect.objectContaining({ code: "corrupt" }));
});
