/** Shows whether the deletion of expired keys keeps up with a program that writes as fast as it can. */
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, Option } from "commander";
import { wholeNumber } from "../harness/flags.ts";
import { prepareVersion, VERSION_CHOICES, versionList } from "../harness/projects.ts";
import { sum } from "../harness/statistics.ts";
import { printTable, type Cell } from "../harness/table.ts";
import type { Flood } from "./flood.ts";
import { LAYOUTS, startLayout, type Layout } from "./layout.ts";

interface SoakFlags extends Flood {
  readonly versions: readonly string[];
  readonly layout: Layout;
  readonly seconds: number;
  readonly everySeconds: number;
}

const COLUMNS = ["puts a second", "failed", "stored keys", "of them not yet due", "MiB of one node's directory"];

export const soakCommand = new Command("soak")
  .description("puts of new keys with a time to live at full speed, and the stored keys and the disk meanwhile")
  .option("--versions <list>", VERSION_CHOICES, versionList, ["current"])
  .addOption(new Option("--layout <name>", "where the puts are made").choices(LAYOUTS).default("one-node"))
  .option("--seconds <n>", "the duration", wholeNumber, 600)
  .option("--every-seconds <n>", "the time between two rows", wholeNumber, 30)
  .option("--ttl-ms <n>", "the time to live", wholeNumber, 10_000)
  .option("--callers <n>", "how many puts are under way at a time", wholeNumber, 256)
  .action(async (flags: SoakFlags) => {
    for (const version of flags.versions) {
      const rows: Cell[][] = [];
      try {
        for await (const row of soak(await prepareVersion(version), flags)) {
          rows.push(row);
          console.error(row.join("\t"));
        }
      } finally {
        printTable([`${version}, ${flags.layout}, s`, ...COLUMNS], rows);
      }
    }
  });

async function* soak(project: string, { layout, seconds, everySeconds, ttlMs, callers }: SoakFlags) {
  await using cluster = await startLayout(project, layout, {});
  await cluster.service.call("flood", { ttlMs, callers });
  const startMs = performance.now();
  for (let second = 0; second < seconds;) {
    second = Math.min(second + everySeconds, seconds);
    await sleep(startMs + 1_000 * second - performance.now());
    const { perSecond, failedCount, storedCount, livingCount } = await cluster.service.call("gauge");
    yield [second, Math.round(perSecond), failedCount, storedCount, livingCount, mebibytesIn(cluster.servicePath)];
  }
}

function mebibytesIn(directory: string): number {
  // Unlike `du`, `find` can be told to ignore files that the node removes meanwhile.
  const sizes = execFileSync("find", [directory, "-ignore_readdir_race", "-type", "f", "-printf", "%k\n"]);
  return Math.round(sum(String(sizes).split("\n").map(Number)) / 1_024);
}
