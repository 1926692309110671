import { Command } from "commander";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { someOf, wholeNumber } from "../harness/flags.ts";
import { prepareVersion, VERSION_CHOICES, versionList } from "../harness/projects.ts";
import { printTable } from "../harness/table.ts";
import { compareBackups, RATIO_COLUMNS } from "./backups-ratio.ts";
import { DISTURBANCE_NAMES } from "./disturbances.ts";
import { filledIn } from "./filled.ts";
import type { Outcome } from "./instance.ts";
import { LAYOUTS, measureLayout, type Layout, type Plan } from "./layout.ts";
import { COLUMNS, expiredReadLinesOf, expiryCostLinesOf, failureLinesOf, rowsOf } from "./report.ts";

interface ServiceFlags extends Plan {
  readonly versions: readonly string[];
  readonly layouts: readonly Layout[];
  readonly keys?: number;
  readonly filled?: string;
  readonly byKind?: true;
  readonly backupsRatio?: true;
  readonly rounds: number;
}

export const serviceCommand = new Command("service")
  .description("requests at a fixed rate through one client, and how much one disturbance at a time delays them")
  .option("--versions <list>", VERSION_CHOICES, versionList, ["current"])
  .option("--layouts <list>", `some of ${LAYOUTS.join(", ")}`, someOf(LAYOUTS), LAYOUTS)
  .option("--disturbances <list>", "those to run; none always runs", someOf(DISTURBANCE_NAMES), DISTURBANCE_NAMES)
  .option("--rate <n>", "requests a second", wholeNumber, 300)
  .option("--seconds <n>", "the least duration of a row", wholeNumber, 6)
  .option("--keys <n>", "store this many sessions of 400 bytes, which the requests use", wholeNumber)
  .option("--filled <directory>", "keep the data directories of --keys there, so that later runs need not fill them")
  .option("--backups-to <destination>", "make an automatic backup there every 3 s, during all rows")
  .option("--backups-ratio", "instead of the disturbances, compare backups with their default period to no backups")
  .option("--rounds <n>", "the turns of each side in a run of --backups-ratio", wholeNumber, 4)
  .option("--by-kind", "also print a row for each kind of request")
  .action(async (flags: ServiceFlags) => {
    if (flags.backupsRatio && flags.keys !== undefined) serviceCommand.error("--backups-ratio takes no --keys");
    const folder = flags.filled ?? new TemporaryDirectory().path;
    for (const version of flags.versions) {
      const project = await prepareVersion(version);
      for (const layout of flags.layouts) {
        const title = `${version}, ${layout}, ${flags.rate}/s`;
        const filled = flags.keys === undefined ? undefined : await filledIn(folder, project, layout, flags.keys);
        if (flags.backupsRatio === undefined) await report(title, measureLayout(project, layout, flags, filled), flags);
        else printTable([title, ...RATIO_COLUMNS], await compareBackups(project, layout, flags, flags.rounds));
      }
    }
  });

async function report(title: string, measuring: AsyncIterable<Outcome>, { byKind }: ServiceFlags): Promise<void> {
  const outcomes: Outcome[] = [];
  try {
    for await (const outcome of measuring) {
      outcomes.push(outcome);
      console.error(`${title}: measured "${outcome.disturbance}"`);
    }
  } finally {
    // The earlier rows stay valid if a disturbance ends the process.
    printTable([title, ...COLUMNS], rowsOf(outcomes, byKind));
    const lines = [expiredReadLinesOf, expiryCostLinesOf, failureLinesOf].flatMap((of) => outcomes.flatMap(of));
    if (lines.length > 0) console.log(`${lines.join("\n")}\n`);
  }
}
