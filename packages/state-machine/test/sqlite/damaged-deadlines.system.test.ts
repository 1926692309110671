/** A damaged deadline must not end a key early, or bring back one that has expired. */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import BetterSqlite3 from "better-sqlite3";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { openSqliteStateMachine } from "../../src/sqlite/index.ts";
import { applied, prefix } from "../../src/testing/applying.ts";
import { plainSet, timedSet } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });
const KEYS = Array.from({ length: 400 }, (_, item) => `key/${1_000 + item}`);
/** The first 150 keys have expired. Of the others, every third has expired and every third has no time to live. */
const [EXPIRED, EXPIRED_AMONG_LIVE, LIVE, PLAIN] = [KEYS[70], KEYS[300], KEYS[301], KEYS[302]];
const truth = createMemoryStateMachine();
let [root, directory] = ["", ""];

const READS: readonly ((machine: KeyValueStateMachine) => unknown)[] = [
  (machine) => ["", "key/10", "key/13"].map((start) => machine.scan(prefix(start, { limit: 0 }))),
  (machine) => machine.scan(prefix("", { limit: 0, logTimeMs: machine.logTimeMs + 60_000 })),
  (machine) => machine.scan(prefix("", { reverse: true, keysOnly: true })),
  (machine) => machine.scan(prefix("", { logTimeMs: 0 })),
  (machine) => KEYS.map((key) => machine.get(key)),
  (machine) => machine.checksum(),
];

beforeAll(async () => {
  root = await newDirectory();
  directory = join(root, "copy");
  const log = new LogScript();
  log.logTimeMs = 5_000_000;
  log.command({ kind: "raiseWriteLevel", level: 7 });
  for (const [item, key] of KEYS.entries()) {
    const kind = item < 150 ? 0 : item % 3;
    log.write(kind === 2 ? plainSet(key) : timedSet(key, (kind === 0 ? 1_000 : 50_000) + item));
  }
  log.logTimeMs += 2_000;
  log.set("last", "");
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

/** Expects the right answer or a refusal from each read of the copy, and returns for each read whether it was refused. */
async function refusals(damage: string): Promise<readonly boolean[]> {
  const opened = await openSqliteStateMachine({ directory, maintenance: "inline" });
  if (opened.kind === "fault") return READS.map(() => true);
  const refused = [];
  for (const [place, read] of READS.entries()) {
    const [outcome] = await Promise.allSettled([(async () => read(opened.machine))()]);
    if (outcome.status === "fulfilled") expect(outcome.value, `read ${place}, ${damage}`).toEqual(await read(truth));
    else expect(outcome.reason, `read ${place}, ${damage}`).toEqual(CORRUPT);
    refused.push(outcome.status === "rejected");
  }
  await opened.machine.close();
  return refused;
}

test.each([
  [LIVE, "deadline_ms = deadline_ms - 65536"],
  [LIVE, "deadline_ms = deadline_ms + 1"],
  [LIVE, "deadline_ms = deadline_ms + 4294967296"],
  [LIVE, "ttl_ms = ttl_ms + 1"],
  [LIVE, "ttl_ms = NULL"],
  [LIVE, "deadline_ms = NULL"],
  [PLAIN, "deadline_ms = 1"],
  [PLAIN, "ttl_ms = 100, deadline_ms = 1"],
  [EXPIRED, "deadline_ms = deadline_ms + 65536"],
  [EXPIRED_AMONG_LIVE, "deadline_ms = deadline_ms + 65536"],
  [EXPIRED_AMONG_LIVE, "ttl_ms = NULL, deadline_ms = NULL"],
])("MQ9: %s with %s changes no answer, and a checksum finds it", async (key, set) => {
  new BetterSqlite3(copy()).exec(`UPDATE entries SET ${set} WHERE key = '${key}'`).close();
  expect((await refusals(set)).at(-1)).toBe(true);
});

test.each(["entries", "entries_by_deadline", "key_blocks", "block_deadlines"])(
  "MQ9: a flipped bit in %s gives the right answers or a refusal",
  async (tree) => {
    const path = copy();
    const file = new BetterSqlite3(path);
    const sql =
      "SELECT pgoffset + pgsize, pgsize - unused - 2 * ncell - 8 FROM dbstat WHERE name = ? AND pagetype = 'leaf'";
    const pages = file.prepare(sql).raw().all(tree) as [end: number, cellBytes: number][];
    file.close();
    const [bytes, random] = [readFileSync(path), new SeededRandom(1)];
    let foundCount = 0;
    for (let flip = 0; flip < 40; flip += 1) {
      const [end, cellBytes] = random.pick(pages);
      const at = end - 1 - random.below(cellBytes);
      writeFileSync(copy(), bytes.with(at, bytes[at] ^ (1 << random.below(8))));
      if ((await refusals(`byte ${at}`)).includes(true)) foundCount += 1;
    }
    expect(foundCount).toBeGreaterThan(20);
  },
  60_000,
);
