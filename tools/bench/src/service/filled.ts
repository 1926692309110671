/** Data directories that are filled once, and copied for each measurement. Filling takes longer than measuring. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { secondsOf } from "../harness/process-usage.ts";
import { startLayout, type Filled, type Layout } from "./layout.ts";

/** Returns the directories for this layout and number of keys. If the folder lacks them, the project fills them. */
export async function filledIn(folder: string, project: string, layout: Layout, keys: number): Promise<Filled> {
  const path = join(folder, `${layout}-${keys}`);
  // This file is written last, so it shows that the directories are complete.
  const record = join(folder, `${layout}-${keys}.json`);
  if (!existsSync(record)) {
    if (existsSync(path)) throw new Error(`${path} is incomplete: remove it`);
    await using cluster = await startLayout(project, layout, {});
    const seconds = await secondsOf(() => cluster.service.call("fillSessions", keys));
    console.error(`${layout}: filled ${keys} keys in ${seconds.toFixed(1)} s`);
    await cluster.settle();
    await cluster.close();
    mkdirSync(folder, { recursive: true });
    execFileSync("mv", [cluster.dataPath, path]);
    writeFileSync(record, JSON.stringify({ secret: cluster.secret, fillMs: 1_000 * seconds }), { mode: 0o600 });
  }
  return { path, keys, ...(JSON.parse(readFileSync(record, "utf8")) as Pick<Filled, "secret" | "fillMs">) };
}
