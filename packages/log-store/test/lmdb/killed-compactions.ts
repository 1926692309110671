import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { readWholeLog } from "../../src/testing/log-workload.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { openLmdb, withDirectory } from "../temporary-log.ts";
import { openLmdbDirectly } from "./direct-lmdb.ts";

const COMPACTER = fileURLToPath(new URL("../programs/compact-log.ts", import.meta.url));
const DELAY_MS_MAX = 40;

/** Kills processes that rewrite a log. Each leaves the whole log, and the next start removes what it has left besides. */
export async function killCompactions(seed: number, killCount: number): Promise<void> {
  await withDirectory(async (directory) => {
    const random = new SeededRandom(seed);
    const store = await openLmdbDirectly(directory);
    for (let index = 1; index <= 40; index += 1) {
      void store.append({ entries: [commandEntry(1, index, random.below(10_000))], committed: index - 1 });
    }
    await store.purge({ term: 1, index: 10 });
    const { state, chainTip } = store;
    const entries = readWholeLog(store);
    await store.close();
    for (let kill = 1; kill <= killCount; kill += 1) {
      const compacter = spawn(process.execPath, [...process.execArgv, COMPACTER, directory], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      await once(compacter.stdout, "data");
      await sleep(random.below(DELAY_MS_MAX));
      compacter.kill("SIGKILL");
      expect(await once(compacter, "close")).toEqual([null, "SIGKILL"]);
      const again = kill === killCount ? await openLmdb(directory) : await openLmdbDirectly(directory);
      expect([again.state, again.chainTip], `seed ${seed}, kill ${kill}`).toEqual([state, chainTip]);
      expect(readWholeLog(again)).toEqual(entries);
      await again.close();
    }
    expect((await readdir(directory)).toSorted()).toEqual(["raft-log.mdb", "raft-log.mdb-lock"]);
  });
}
