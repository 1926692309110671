import { cpSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import type * as FileSystem from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { describe, expect, test, vi } from "vitest";
import { compactLmdbLog, openLmdbLogStore } from "../../src/lmdb/index.ts";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { readWholeLog } from "../../src/testing/log-workload.ts";
import { commandEntries } from "../../src/testing/sample-entries.ts";
import { openLmdb, STORE_ID, storeOf, withDirectory } from "../temporary-log.ts";
import { openLmdbDirectly } from "./direct-lmdb.ts";
import { killCompactions } from "./killed-compactions.ts";

/** Called before every call that writes, renames or removes a file. */
const disk = vi.hoisted(() => ({ onChange: undefined as ((path: string) => void) | undefined }));

vi.mock("node:fs/promises", async (importOriginal) => {
  const original = await importOriginal<typeof FileSystem>();
  const observed = Object.fromEntries(
    (["rename", "rm", "writeFile", "link"] as const).map((name) => [
      name,
      (...parameters: readonly unknown[]) => {
        disk.onChange?.(String(parameters[0]));
        return Reflect.apply(original[name], undefined, parameters);
      },
    ]),
  );
  return { ...original, ...observed };
});

async function fileBytes(directory: string): Promise<number> {
  return (await stat(join(directory, DATABASE_FILE))).size;
}

describe.concurrent("giving free space back", () => {
  test("a log that is mostly free shrinks when it is opened, and continues", () =>
    withDirectory(async (directory) => {
      const before = await openLmdbDirectly(directory);
      const payload = { kind: "command", command: new Uint8Array(8_000_000) } as const;
      for (let index = 1; index <= 10; index += 1) void before.append({ entries: [{ term: 1, index, payload }] });
      await before.append({ entries: commandEntries(1, 11, 20), hardState: { term: 3, vote: 2 }, committed: 15 });
      await before.purge({ term: 1, index: 10 });
      const { state, chainTip } = before;
      await before.close();
      expect(await fileBytes(directory)).toBeGreaterThan(80_000_000);

      const messages: string[] = [];
      const logger: Logger = { log: (_level, message) => messages.push(message), child: () => logger };
      const store = storeOf(await openLmdbLogStore({ directory, storeId: STORE_ID, logger }));
      expect(await fileBytes(directory)).toBeLessThan(100_000);
      expect(messages).toContain("free space in the log file was given back");
      expect([store.state, store.chainTip]).toEqual([state, chainTip]);
      expect(await store.append({ entries: commandEntries(3, 21, 22) })).toEqual({ kind: "done" });
      expect(await store.verify()).toEqual({ kind: "intact", entryCount: 12 });
      await store.close();
    }));

  test("a crash before any file operation of a compaction leaves the whole log", () =>
    withDirectory(async (root) => {
      const directory = join(root, "log");
      const before = await openLmdb(directory);
      await before.append({ entries: commandEntries(1, 1, 500), committed: 400 });
      const instants: string[] = [];
      await before.close();
      disk.onChange = (path) => {
        if (!path.startsWith(directory)) return;
        const instant = join(root, `instant-${instants.length}`);
        cpSync(directory, instant, { recursive: true });
        instants.push(instant);
      };
      const outcome = await compactLmdbLog({
        directory,
        storeId: STORE_ID,
        prepare: (store) => store.purge({ term: 1, index: 300 }),
      });
      disk.onChange = undefined;
      assert(outcome.kind === "compacted", "the log is compacted");
      expect(outcome.bytesAfter).toBeLessThan(outcome.bytesBefore);
      expect(instants.length).toBeGreaterThan(4);
      for (const instant of [...instants, directory]) {
        const store = await openLmdbDirectly(instant);
        expect(store.state).toMatchObject({ committed: 400, last: { index: 500 } });
        expect(readWholeLog(store)).toEqual(commandEntries(1, store.state.purged.index + 1, 500));
        await store.close();
      }
      expect((await readdir(directory)).toSorted()).toEqual([DATABASE_FILE, `${DATABASE_FILE}-lock`]);
    }));

  test("SIGKILL during a compaction leaves the whole log", () => killCompactions(1, 2));

  test("a log that a store has open, or that is missing, is not compacted", () =>
    withDirectory(async (directory) => {
      const missing = await compactLmdbLog({ directory: join(directory, "none"), storeId: STORE_ID });
      expect(missing).toMatchObject({ kind: "fault", fault: { code: "corrupt" } });
      const store = await openLmdb(directory);
      const refused = await compactLmdbLog({ directory, storeId: STORE_ID });
      expect(refused).toMatchObject({ kind: "fault", fault: { code: "in_use" } });
      await store.close();
    }));
});
