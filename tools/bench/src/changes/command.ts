import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { buildPrograms, linkS3Client } from "../../../support/test-runner/bundle-programs.ts";
import { ChildProgram } from "../harness/child-program.ts";
import { removeDirectory, TemporaryDirectory } from "../harness/clean-up.ts";
import { someOf, wholeNumber, wholeNumbers } from "../harness/flags.ts";
import { secondsOf } from "../harness/process-usage.ts";
import { prepareVersion } from "../harness/projects.ts";
import { runProgram, syncDisk } from "../harness/servers.ts";
import { formatCell, formatFigure, printTable, type Cell } from "../harness/table.ts";
import { startCountedBucket, type CountedBucket } from "./counted-bucket.ts";
import type { Instance } from "./instance.ts";
import { measureTraffic, TRAFFIC_COLUMNS } from "./traffic.ts";
import { FILE_SECONDS, writeHistory, type LastWrite } from "./two-days.ts";

const TABLES = ["open", "traffic", "restore"] as const;

interface ChangeFlags {
  readonly tables: readonly (typeof TABLES)[number][];
  readonly hours: number;
  readonly minutes: number;
  readonly rates: readonly number[];
}

interface Run extends ChangeFlags {
  readonly project: string;
  readonly secret: string;
  readonly root: string;
  readonly seed: string;
}

const TASK_MS_MAX = 1_800_000;

export const changesCommand = new Command("changes")
  .description("open, backup ls, restores and the requests of an hour, with two days of changes at the destination")
  .option("--tables <list>", `some of ${TABLES.join(", ")}`, someOf(TABLES), TABLES)
  .option("--hours <n>", "how many full backups the destination has, each with an hour of changes", wholeNumber, 48)
  .option("--minutes <n>", "how long the requests of an hour are counted", wholeNumber, 2)
  .option("--rates <list>", "the writes a second in the hour that is restored", wholeNumbers, [300, 3_000])
  .action(async (flags: ChangeFlags) => {
    const project = await prepareVersion("current");
    linkS3Client(project);
    const { path: root } = new TemporaryDirectory();
    const run = { ...flags, project, root, seed: join(root, "seed"), secret: randomBytes(32).toString("hex") };
    await openOnce(run, { directory: join(root, "first"), backups: { to: run.seed } });
    await using bucket = await startCountedBucket();
    const fillBucket = (): Promise<LastWrite> => {
      bucket.objects.clear();
      return writeHistory({ ...run, writesPerFile: 1 }, (name, bytes) => bucket.objects.set(name, bytes));
    };
    if (flags.tables.includes("open")) {
      const { to, lastWrite } = await fillDirectory(run, 1);
      const rows = [
        ...(await measureOpen(run, to, lastWrite)),
        ...(await measureOpen(run, bucket.to, await fillBucket(), bucket)),
      ];
      printTable([`${flags.hours} hours of changes`, "destination", "seconds", "requests"], rows);
    }
    if (flags.tables.includes("traffic")) {
      await fillBucket();
      printTable(TRAFFIC_COLUMNS, await measureTraffic(bucket, run));
    }
    if (flags.tables.includes("restore")) {
      const rows: Cell[][] = [];
      for (const rate of flags.rates) rows.push(await measureRestore(run, rate));
      printTable(["restore of an hour", "MB", "seconds", "peak MiB"], rows);
    }
  });

async function measureOpen(run: Run, to: string, lastWrite: LastWrite, bucket?: CountedBucket): Promise<Cell[][]> {
  const program = join(await buildPrograms(), "node_modules/@aspenjs/cli/dist/main.cjs");
  const directory = join(run.root, "data");
  removeDirectory(directory);
  const rowOf = async (title: string, task: () => Promise<number>): Promise<Cell[]> => {
    const traffic = bucket?.watch();
    const seconds = formatFigure(await task());
    return [title, bucket === undefined ? "directory" : "bucket", seconds, traffic?.().requests.length];
  };
  const open = async (backups?: object) => (await openOnce(run, { directory, backups }, lastWrite)).seconds;
  const list = () => runProgram([process.execPath, program, "backup", "ls", to]);
  return [
    await rowOf("`aspen backup ls`", () => secondsOf(list)),
    await rowOf("`open` of an empty disk", () => open({ to, restore: "latest" })),
    await rowOf("`open` of a disk with data", () => open({ to, restore: "latest" })),
    ...(bucket === undefined ? [] : [["`open` of a disk with data", "none", formatFigure(await open()), undefined]]),
  ];
}

async function measureRestore(run: Run, rate: number): Promise<Cell[]> {
  const { to, lastWrite, changeBytes } = await fillDirectory({ ...run, hours: 1 }, rate * FILE_SECONDS);
  const options = { directory: join(run.root, `restored-${rate}`), backups: { to, restore: "latest" } };
  const { seconds, peakMib } = await openOnce(run, options, lastWrite);
  return [`${formatCell(rate)} writes a second`, changeBytes / 1e6, formatFigure(seconds), peakMib];
}

async function fillDirectory(run: Run, writesPerFile: number) {
  const to = join(run.root, "backups");
  removeDirectory(to);
  mkdirSync(to);
  let changeBytes = 0;
  const lastWrite = await writeHistory({ ...run, writesPerFile }, (name, bytes) => {
    writeFileSync(join(to, name), bytes);
    if (name.endsWith(".changes")) changeBytes += bytes.byteLength;
  });
  // Otherwise the first sync of the node would have to wait for these files.
  await syncDisk(to);
  return { to, lastWrite, changeBytes };
}

/** Each `open` has a process of its own, as after a deploy. */
async function openOnce({ project, secret }: Run, options: object, lastWrite?: LastWrite) {
  await using instance = new ChildProgram<Instance>(new URL("instance.ts", import.meta.url), [], {
    execArgv: ["--disable-warning=ASPEN_RESTORED"],
  });
  return await instance.callWithin(TASK_MS_MAX, "open", project, { ...options, secret }, lastWrite);
}
