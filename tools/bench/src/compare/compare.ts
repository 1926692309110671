import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Command, program } from "commander";
import { bundleLightClient } from "../../../packaging/bundling/light-client.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { etcdTool, etcdVersion } from "../etcd/installation.ts";
import { someOf, wholeNumber } from "../harness/flags.ts";
import { installedOption, type InstalledPrograms } from "../harness/installed-programs.ts";
import { isInstalled } from "../harness/servers.ts";
import { renderChart } from "./chart.ts";
import { measureLargeValues } from "./large-values.ts";
import { measureRecovery } from "./recovery.ts";
import { measureLoadedClusters, measureQuietClusters } from "./requests.ts";
import { startRows, summarize, type Results } from "./results.ts";
import { PEERS, ROWS, type Row, type SystemName } from "./rows.ts";
import type { Run, Sizes } from "./run.ts";
import { formatValue, renderResults, replaceBetweenMarks, SUBJECT_NAMES } from "./tables.ts";

interface CompareFlags extends Sizes {
  readonly rows: readonly Row[];
  readonly peers: readonly (typeof PEERS)[number][];
  readonly installed?: InstalledPrograms;
  readonly runs: number;
  readonly results?: string;
  readonly measure: boolean;
  readonly write: boolean;
}

const README = new URL("../../README.md", import.meta.url);
const CHART = "compare.svg";
/** The longest message in the list of problems below the tables. The progress output shows the whole message. */
const PROBLEM_LENGTH_MAX = 300;
const STAGES = [measureQuietClusters, measureLoadedClusters, measureRecovery, measureLargeValues];

export const compareCommand = new Command("compare")
  .description("requests, memory, recovery and large values, compared with etcd without and with TLS; prints Markdown")
  .addOption(installedOption("a project whose programs and client run in place of those of the working tree"))
  .option("--rows <list>", `some of ${ROWS.join(", ")}`, someOf(ROWS), ROWS)
  .option("--peers <list>", "etcd, etcd-tls or both", someOf(PEERS), PEERS)
  .option("--runs <n>", "runs, of which the median counts", wholeNumber, 3)
  .option("--seconds <n>", "duration of each load; warm-ups and the rest scale with it", wholeNumber, 5)
  .option("--keys <n>", "keys of the row recovery", wholeNumber, 1_000_000)
  .option("--mebibytes <n>", "size of the row large-value", wholeNumber, 1_024)
  .option("--files <n>", "files of the row small-files", wholeNumber, 100_000)
  .option("--results <file>", "keep the results in this JSON file, and show its other rows too")
  .option("--no-measure", "only show the results of the file")
  .option("--write", "put the tables into tools/bench/README.md, and the chart next to it", false)
  .action((flags: CompareFlags) =>
    compare(flags).catch((error: unknown) => program.error(error instanceof Error ? error.message : String(error))),
  );

/** Prints the tables. The exit code is 1 if they list a problem. */
async function compare(flags: CompareFlags): Promise<void> {
  const file = flags.results;
  const hasEarlier = file !== undefined && existsSync(file);
  if (!flags.measure && !hasEarlier) throw new Error("--no-measure needs --results with the file of an earlier run");
  let results: Results = { setups: {}, samples: [], problems: [] };
  if (hasEarlier) results = JSON.parse(readFileSync(file, "utf8")) as Results;
  if (flags.measure) {
    results = startRows(results, flags.rows, describeSetup(flags));
    await measure(flags, results);
  }
  const tables = renderResults(results);
  console.log(tables);
  if (results.problems.length > 0) process.exitCode = 1;
  if (!flags.write) return;
  writeFileSync(new URL(CHART, README), renderChart(summarize(results.samples)));
  const section = `![The ratios of the next table](${CHART})\n\n${tables}`;
  writeFileSync(README, replaceBetweenMarks(readFileSync(README, "utf8"), section));
}

/** Returns a line that names the command, the machine and the versions. Throws if a needed program is missing. */
function describeSetup({ rows, runs }: CompareFlags): string {
  if (process.platform !== "linux") throw new Error("The comparison needs Linux, because it reads /proc.");
  const needsEtcd = rows.some((row) => row !== "large-value" && row !== "small-files");
  const versions = [`Node.js ${process.versions.node}`, ...(needsEtcd ? [`etcd ${etcdVersion()}`] : [])];
  const tools = rows.includes("recovery") ? [etcdTool("etcdctl"), etcdTool("etcdutl")] : [];
  const missing = tools.find((tool) => !isInstalled(tool));
  if (missing !== undefined) throw new Error(`The row recovery needs ${missing}. Install it, or choose other --rows.`);
  // Local paths mean nothing to a reader, so `--results` is left out, and the path of `--installed` becomes PROJECT.
  const words = process.argv
    .slice(2)
    .join(" ")
    .replace(/ --results[ =]\S+/, "")
    .replace(/ --installed[ =]\S+/, " --installed PROJECT");
  const machine = `${availableParallelism()} cores (${cpus()[0]?.model.trim()})`;
  return `\`pnpm bench ${words}\`: ${runs === 1 ? "one run" : `${runs} runs`} on ${machine}, ${versions.join(", ")}.`;
}

/** Adds to the results, and keeps their file up to date, so that an interruption loses nothing. */
async function measure(flags: CompareFlags, results: Results): Promise<void> {
  const save = (): void => {
    if (flags.results !== undefined) writeFileSync(flags.results, JSON.stringify(results));
  };
  const { installed } = flags;
  const clientUrl = installed === undefined ? await buildClient() : pathToFileURL(installed.connect).href;
  const systems: readonly SystemName[] = ["aspen", ...new Set(flags.peers)];
  const startMs = performance.now();
  for (let number = 1; number <= flags.runs; number += 1) {
    const progress = (line: string): void => {
      console.error(`${new Date(performance.now() - startMs).toISOString().slice(11, 19)} run ${number}: ${line}`);
    };
    const first = (number - 1) % systems.length;
    const run: Run = {
      number,
      rows: flags.rows,
      systems: [...systems.slice(first), ...systems.slice(0, first)],
      sizes: flags,
      clientUrl,
      installed,
      progress,
      record: (row, subject, figure, measured) => {
        results.samples.push({ row, subject, run: number, figure, ...measured });
        save();
        const cpu = measured.serverCpuUs === undefined ? "" : `, ${formatValue(measured.serverCpuUs)} µs of server CPU`;
        progress(`${figure.title}, ${SUBJECT_NAMES[subject]}: ${formatValue(measured.value, figure.unit)}${cpu}`);
      },
      problem: (row, subject, message) => {
        const line = message.replaceAll(/\s+/g, " ").slice(0, PROBLEM_LENGTH_MAX).trim();
        results.problems.push({ row, subject, run: number, message: line });
        save();
        progress(`${row}, ${SUBJECT_NAMES[subject]}: ${message}`);
      },
    };
    for (const stage of STAGES) await stage(run);
  }
}

/** Builds `@aspenjs/connect` as it is shipped, and returns the URL of its module. */
async function buildClient(): Promise<string> {
  const directory = new TemporaryDirectory().path;
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module" }));
  await bundleLightClient(directory);
  return pathToFileURL(join(directory, "index.js")).href;
}
