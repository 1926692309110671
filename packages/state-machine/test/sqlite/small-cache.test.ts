import { rm } from "node:fs/promises";
import type { ScanPage } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { applied } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

let directory: string;
beforeEach(async () => {
  directory = await newDirectory();
});
afterEach(() => rm(directory, { recursive: true }));

test("MY3: keys that memory has no room for still exist", async () => {
  const machine = await openMachine({ directory, cacheBytesMax: 1, maintenance: "inline" });
  const replay = createMemoryStateMachine();
  const random = new SeededRandom(5);
  const log = new LogScript();
  for (let round = 1; round <= 12; round += 1) {
    const from = log.entries.length;
    for (let count = 0; count < 500; count += 1) {
      const key = `key/${random.below(5_000)}`;
      if (random.below(8) === 0) log.command({ kind: "delete", key });
      else log.set(key, `${count}`.padEnd(1_000));
    }
    for (const each of [machine, replay]) await applied(each, log.entries.slice(from));
    // The versions depend on which keys existed. Computing it stores all changes.
    expect(await machine.checksum()).toBe(await replay.checksum());
  }
  await machine.close();
});

test("scans of stored keys agree with those in memory, and put no replaced entry in the cache", async () => {
  const [replay, random, log] = [createMemoryStateMachine(), new SeededRandom(7), new LogScript()];
  const keyOf = () => `${random.pick(["a", "é", "\uffee", "🌲"])}/${random.below(150)}`;
  for (let round = 0; round < 6; round += 1) {
    // A new machine has an empty cache.
    const machine = await openMachine({ directory, cacheBytesMax: 1, maintenance: "inline" });
    const from = log.entries.length;
    for (let count = 0; count < 200; count += 1) {
      if (random.below(4) === 0) log.command({ kind: "delete", key: keyOf() });
      else log.set(keyOf(), "\u0000é".repeat(random.pick([0, 1, 50, 682, 683, 5_000])));
    }
    for (const each of [machine, replay]) await applied(each, log.entries.slice(from));
    for (const limit of [3, 70, 1_000, 1_000]) {
      for (const keysOnly of [true, false]) {
        const range = { kind: "prefix", prefix: "" } as const;
        const query = {
          range,
          limit,
          keysOnly,
          reverse: random.below(2) === 0,
          after: limit < 99 ? keyOf() : undefined,
        };
        expect(textOf(machine.scan(query))).toEqual(textOf(replay.scan(query)));
      }
      if (limit === 1_000) await machine.flush();
    }
    await machine.close();
  }
});

function textOf({ entries, ...page }: ScanPage) {
  return { ...page, entries: entries.map((entry) => ({ ...entry, value: Buffer.from(entry.value).toString("hex") })) };
}
