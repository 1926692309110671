import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, describe, expect, test, vi } from "vitest";
import { probeDatabase } from "../../src/lmdb/audit/probe-process.ts";
import { openLmdbLogStore } from "../../src/lmdb/index.ts";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { faultOf, openLmdb, STORE_ID, withDirectory, withSmallDisk } from "../temporary-log.ts";

const KEEP = "this is no sign of damage: keep the directory";

/** Runs the code at the start of each Node.js process that this one starts. */
function runInChildren(code: string): void {
  vi.stubEnv("NODE_OPTIONS", `--import=data:text/javascript,${encodeURIComponent(code)}`);
}

afterEach(() => void vi.unstubAllEnvs());

describe("a healthy log whose check is interrupted is not called corrupt", () => {
  test.each([
    ["Ctrl-C", "process.kill(process.pid, 'SIGINT'); await new Promise(() => setInterval(() => {}, 1e6))", "SIGINT"],
    ["SIGTERM", "process.kill(process.pid, 'SIGTERM'); await new Promise(() => setInterval(() => {}, 1e6))", "SIGTERM"],
    ["the system, for lack of memory", "process.kill(process.pid, 'SIGKILL')", "when memory runs out"],
    ["Node.js, for lack of memory", "process.abort()", "SIGABRT"],
  ])("by %s", (_title, code, reason) =>
    withDirectory(async (directory) => {
      await (await openLmdb(directory)).close();
      runInChildren(code);
      const fault = await faultOf(await openLmdbLogStore({ directory, storeId: STORE_ID }));
      expect(fault.code).toBe("io_failed");
      expect(fault.message).toContain(reason);
      expect(fault.message).toContain(KEEP);
      vi.unstubAllEnvs();
      await (await openLmdb(directory)).close();
    }),
  );

  test("by its time limit", () =>
    withDirectory(async (directory) => {
      await (await openLmdb(directory)).close();
      const fault = await probeDatabase(join(directory, DATABASE_FILE), 1);
      expect(fault).toMatchObject({ code: "io_failed", message: expect.stringContaining("not finished after 1 ms") });
      expect(fault?.message).toContain(KEEP);
    }));

  test("by a full disk, on which LMDB cannot create its lock file", async (context) =>
    withSmallDisk(context, async (directory) => {
      await (await openLmdb(directory)).close();
      await rm(join(directory, `${DATABASE_FILE}-lock`));
      await expect(writeFile(join(directory, "other"), new Uint8Array(2 ** 20))).rejects.toThrow("ENOSPC");
      const fault = await faultOf(await openLmdbLogStore({ directory, storeId: STORE_ID }));
      expect(fault.code).toBe("disk_full");
      expect(fault.message).toContain("the disk is full");
      expect(fault.message).toContain(KEEP);
    }));

  test("a disk that is full when the log is created is `disk_full`, and does not end the process", (context) =>
    withDirectory(async (directory) => {
      for (const size of ["4k", "16k"]) {
        const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", `size=${size}`, "none", directory]);
        if (mounted.status !== 0) return context.skip();
        try {
          if (size === "4k") await writeFile(join(directory, "other"), new Uint8Array(4_096));
          // In a process of its own, which LMDB would end.
          const program = fileURLToPath(new URL("../programs/append-batches.ts", import.meta.url));
          const run = spawnSync(process.execPath, [...process.execArgv, program, join(directory, "log"), "1"]);
          expect([run.signal, String(run.stdout)]).toEqual([null, expect.stringMatching(/^refused disk_full /)]);
        } finally {
          expect(spawnSync("umount", ["-l", directory], { encoding: "utf8" }).stderr).toBe("");
        }
      }
    }));

  test("during `verify`, after which the store still takes writes", () =>
    withDirectory(async (directory) => {
      const store = await openLmdb(directory);
      runInChildren("process.kill(process.pid, 'SIGKILL')");
      expect(await store.verify()).toMatchObject({ kind: "fault", fault: { code: "io_failed" } });
      expect(await store.append({ entries: [commandEntry(1, 1)] })).toEqual({ kind: "done" });
      await store.close();
    }));
});

test.each([
  ["open", "killParent()", false],
  ["close", "fs.openSync = (path, ...rest) => (/mdb$/.test(path) && killParent(), openSync(path, ...rest))", true],
])("a check whose store was killed does not %s the file beside the next store", (_step, trigger, hasOpened) =>
  withDirectory(async (directory) => {
    await (await openLmdb(directory)).close();
    const file = join(directory, DATABASE_FILE);
    await rm(`${file}-lock`);
    runInChildren(`
      import fs from "node:fs";
      import { syncBuiltinESMExports } from "node:module";
      const [{ openSync }, { ppid }] = [fs, process];
      function killParent() {
        process.kill(ppid, "SIGKILL");
        while (process.ppid === ppid);
      }
      process.on("exit", () => console.log("closed the file"));
      ${trigger};
      syncBuiltinESMExports();`);
    const probe = fileURLToPath(new URL("../../src/lmdb/audit/probe.ts", import.meta.url));
    const command = '"$0" --conditions=@aspenjs/source "$1" $$ "$2" & wait';
    const run = spawnSync("sh", ["-c", command, process.execPath, probe, file], { encoding: "utf8" });
    expect(run).toMatchObject({ signal: "SIGKILL", stdout: "", stderr: "" });
    expect(existsSync(`${file}-lock`)).toBe(hasOpened);
    vi.unstubAllEnvs();
    await (await openLmdb(directory)).close();
  }),
);
