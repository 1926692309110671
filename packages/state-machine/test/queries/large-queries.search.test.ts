import { rm } from "node:fs/promises";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { LARGE_QUERIES, LARGE_QUERY_DEADLINE_MS } from "./endless-queries.ts";

test("a query that uses too much memory is refused, in whichever part of SQLite", async () => {
  const directory = await newDirectory();
  const machine = await openMachine({ directory });
  await searchSeeds(async (seed) => {
    const [name, sql] = LARGE_QUERIES[seed % LARGE_QUERIES.length] ?? [];
    if (name === undefined || sql === undefined || machine.sql === undefined) throw new Error("no query to run");
    const deadlineMs = LARGE_QUERY_DEADLINE_MS;
    const reading = machine.sql.read({ sql, parameters: [], keyPrefixes: [], appliedIndexMin: 0, deadlineMs });
    const code = expect.stringMatching(/^(resource_exhausted|batch_too_large)$/);
    await expect(reading, name).rejects.toMatchObject({ code, retryable: false });
  });
  await machine.close();
  await rm(directory, { recursive: true });
});
