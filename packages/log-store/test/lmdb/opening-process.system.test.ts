import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { openLmdbLogStore } from "../../src/lmdb/index.ts";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { faultOf, openLmdb, STORE_ID, withDirectory } from "../temporary-log.ts";

const HOLDER = fileURLToPath(new URL("../programs/hold-store.ts", import.meta.url));

// Concurrent, because a store waits for two seconds before it gives up on a log that another process has open.
describe.concurrent("opening a log", () => {
  test("a second store of the same process is refused, and the first still works", () =>
    withDirectory(async (directory) => {
      const store = await openLmdb(directory);
      const fault = await faultOf(await openLmdbLogStore({ directory: `${directory}/.`, storeId: STORE_ID }));
      expect(fault).toMatchObject({ code: "in_use", message: expect.stringContaining("open already") });
      expect(await store.append({ entries: [commandEntry(1, 1)] })).toEqual({ kind: "done" });
      await store.close();
      await (await openLmdb(directory)).close();
    }));

  test("a store that another process has open is refused until that process ends, even by SIGKILL", () =>
    withDirectory(async (directory) => {
      const holder = spawn(process.execPath, [...process.execArgv, HOLDER, directory]);
      const [said] = await once(holder.stdout, "data");
      expect(String(said)).toBe("opened\n");
      const fault = await faultOf(await openLmdbLogStore({ directory, storeId: STORE_ID }));
      expect(fault.message).toContain("in this or another process");
      holder.kill("SIGKILL");
      await once(holder, "close");
      await (await openLmdb(directory)).close();
    }));

  test("opening a new log removes the files of interrupted creations", () =>
    withDirectory(async (directory) => {
      const left = join(directory, `${DATABASE_FILE}.new-1`);
      await writeFile(left, "half a log");
      await writeFile(`${left}-lock`, "");
      await (await openLmdb(directory)).close();
      expect((await readdir(directory)).toSorted()).toEqual([DATABASE_FILE, `${DATABASE_FILE}-lock`]);
    }));

  test("of several processes that create one log at once, at most one opens it, and none finds it damaged", () =>
    withDirectory(async (directory) => {
      const rivals = Array.from({ length: 3 }, () => spawn(process.execPath, [...process.execArgv, HOLDER, directory]));
      const said = await Promise.all(
        rivals.map(async (rival) => {
          const [line] = (await once(rival.stdout, "data")) as [Buffer];
          return String(line).trim();
        }),
      );
      for (const rival of rivals) rival.kill("SIGKILL");
      await Promise.all(rivals.map((rival) => once(rival, "close")));
      expect(said.filter((line) => line === "opened").length).toBeLessThanOrEqual(1);
      expect(said.filter((line) => line !== "opened" && !line.includes("is open already"))).toEqual([]);
      await (await openLmdb(directory)).close();
    }));

  test("another node's log is refused", () =>
    withDirectory(async (directory) => {
      await (await openLmdb(directory)).close();
      const fault = await faultOf(await openLmdbLogStore({ directory, storeId: "node-2" }));
      expect(fault).toMatchObject({ code: "corrupt", message: expect.stringContaining('"node-1", not of "node-2"') });
    }));

  test("a log that must exist is never created", () =>
    withDirectory(async (directory) => {
      const options = { directory: join(directory, "log"), storeId: STORE_ID, mustExist: true };
      const fault = await faultOf(await openLmdbLogStore(options));
      expect(fault).toMatchObject({ code: "corrupt", message: expect.stringContaining("must exist") });
      await (await openLmdb(options.directory)).close();
      // An empty file counts as a missing log.
      await truncate(join(options.directory, DATABASE_FILE), 0);
      expect((await faultOf(await openLmdbLogStore(options))).code).toBe("corrupt");
    }));

  test("a directory that cannot be used is `io_failed`", () =>
    withDirectory(async (directory) => {
      await writeFile(join(directory, "file"), "");
      const fault = await faultOf(
        await openLmdbLogStore({ directory: join(directory, "file", "log"), storeId: STORE_ID }),
      );
      expect(fault.code).toBe("io_failed");
    }));
});
