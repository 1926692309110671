import { rm } from "node:fs/promises";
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

test.each([3, 5] as const)("MY3: keys that memory has no room for still exist (format %d)", async (format) => {
  const machine = await openMachine({ directory, format, cacheBytesMax: 1, maintenance: "inline" });
  const replay = createMemoryStateMachine();
  const random = new SeededRandom(format);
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
