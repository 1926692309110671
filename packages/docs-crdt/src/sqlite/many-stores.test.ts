import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTick } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { SqliteStore } from "./sqlite-store.ts";

test("stores that open or close together let the event loop turn between them", async () => {
  const directory = mkdtempSync(join(tmpdir(), "aspen-stores-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const openCount = () => readdirSync(directory).filter((name) => name.endsWith("-wal")).length;
  const opening = Array.from({ length: 30 }, (_, name) =>
    SqliteStore.open(join(directory, String(name)), { isDirectoryLocked: true }),
  );
  const closed = Promise.all(opening).then((stores) => Promise.all(stores.map((store) => store.close())));
  const counts = [0];
  while ((await Promise.race([closed, nextTick()])) === undefined) {
    if (openCount() !== counts.at(-1)) counts.push(openCount());
  }
  counts.push(openCount());
  const steps = counts.slice(1).map((count, position) => Math.abs(count - counts[position]));
  expect([Math.max(...counts), counts.at(-1)]).toEqual([30, 0]);
  expect(Math.max(...steps)).toBe(1);
});
