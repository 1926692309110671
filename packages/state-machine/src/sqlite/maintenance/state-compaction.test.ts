import { copyFile, mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { stateMachineLimits } from "../../limits.ts";
import { openWriter } from "../database/open-database.ts";
import { compactMostlyFreeState } from "./state-compaction.ts";

test("asking for the free space leaves the WAL of a killed process as it is", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-state-"));
  try {
    const [living, killed] = [join(directory, "living"), join(directory, "killed")];
    const database = openWriter(living);
    database.exec("CREATE TABLE content (bytes BLOB)");
    const insert = database.prepare("INSERT INTO content VALUES (zeroblob(?))");
    insert.run(stateMachineLimits.freeBytesMin);
    database.pragma("wal_checkpoint(TRUNCATE)");
    insert.run(1_000_000);
    // What a process that is killed now would leave.
    for (const suffix of ["", "-wal"]) await copyFile(living + suffix, killed + suffix);
    database.close();
    const { size } = await stat(`${killed}-wal`);
    await compactMostlyFreeState(killed, SILENT_LOGGER);
    expect(size).toBeGreaterThan(1_000_000);
    expect((await stat(`${killed}-wal`)).size).toBe(size);
  } finally {
    await rm(directory, { recursive: true });
  }
});
