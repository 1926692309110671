import { expect, test } from "vitest";
import { RowMemory, RowMemoryPool } from "./row-memory.ts";

test("later memtables need no new shared memory", () => {
  const pool = new RowMemoryPool();
  const used = new Set<ArrayBufferLike>();
  for (let round = 0; round < 5; round += 1) {
    const rows = new RowMemory(pool);
    for (let row = 0; row < 50; row += 1) rows.take(100_000, row);
    for (const { memory } of rows.all()) used.add(memory);
    rows.release();
  }
  expect(used.size).toBe(3);
});
