import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { examineLmdbLog } from "../../src/lmdb/index.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { openLmdb, withDirectory } from "../temporary-log.ts";

/** Offsets in a meta page. */
const PAGE_SIZE_AT = 48;
const TRANSACTION_AT = 152;

test("a changed transaction number does not bring back the log as it was one commit earlier", () =>
  withDirectory(async (directory) => {
    const store = await openLmdb(directory);
    for (const index of [1, 2, 3]) await store.append({ entries: [commandEntry(1, index)] });
    await store.close();
    const path = join(directory, DATABASE_FILE);
    const whole = await readFile(path);
    for (const page of [0, whole.readUInt32LE(PAGE_SIZE_AT)]) {
      for (const bit of [0, 2, 3, 7]) {
        const bytes = Buffer.from(whole);
        bytes[page + TRANSACTION_AT] ^= 1 << bit;
        await writeFile(path, bytes);
        const problem = expect.stringContaining("consecutive");
        expect(await examineLmdbLog({ directory })).toMatchObject({ kind: "damaged", problem });
      }
    }
  }));
