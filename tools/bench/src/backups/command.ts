import { basename, join } from "node:path";
import { Command } from "commander";
import { ChildProgram, USES_INSTALLED } from "../harness/child-program.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { wholeNumbers } from "../harness/flags.ts";
import { prepareVersion } from "../harness/projects.ts";
import { printTable, type Cell } from "../harness/table.ts";
import type { Assignment, Instance } from "./instance.ts";

interface BackupFlags {
  readonly installed: string;
  readonly megabytes: readonly number[];
  readonly bucket?: string;
}

const OPTIONS = { ...USES_INSTALLED, timeoutMs: 1_800_000 };

export const backupsCommand = new Command("backups")
  .description("time and peak memory of an automatic backup and restore, on one node")
  .option("--installed <project>", "a project in which aspen is installed", "current")
  .option("--megabytes <list>", "the sizes of the store, in values of 1,000 bytes", wholeNumbers, [100, 1_000])
  .option(
    "--bucket <url>",
    "use s3://BUCKET instead of a directory, and leave the backups there; the project needs the S3 client",
  )
  .action(async ({ installed, megabytes: sizes, bucket }: BackupFlags) => {
    const project = await prepareVersion(installed);
    const rows: Cell[][] = [];
    for (const megabytes of sizes) rows.push(...(await measureSize(project, megabytes, bucket)));
    printTable(["task", "MB", "seconds", "peak MiB"], rows);
  });

async function measureSize(project: string, megabytes: number, bucket: string | undefined): Promise<Cell[][]> {
  const { path, remove } = new TemporaryDirectory();
  const to = bucket === undefined ? join(path, "backups") : `${bucket}/${basename(path)}`;
  const run = async (task: Assignment["task"]): Promise<Cell[]> => {
    // Each task has a process of its own, because the peak of a process's memory never falls.
    await using instance = new ChildProgram<Instance>(new URL("instance.ts", import.meta.url), [], OPTIONS);
    const directory = join(path, task === "restore" ? "restored" : "data");
    const { seconds, peakMib } = await instance.call("run", { task, project, directory, to, megabytes });
    console.error(`${megabytes} MB: ${task} has ended`);
    return [task, megabytes, seconds, peakMib];
  };
  try {
    await run("fill");
    return [await run("open"), await run("backup"), await run("restore")];
  } finally {
    remove();
  }
}
