import { resolve } from "node:path";
import { Command, program } from "commander";
import { buildProject } from "../../../packaging/built-project.ts";
import { someOf, wholeNumber, wholeNumbers } from "../harness/flags.ts";
import { commandWithProjects, prepareProjects, type ProjectFlags } from "../harness/projects.ts";
import { requireRedis } from "../harness/redis-server.ts";
import { median } from "../harness/statistics.ts";
import { printTable } from "../harness/table.ts";
import { GROUPS, measureRun, type MeasuredRow, type Plan } from "./rows.ts";
import { aspenSide, redisSide, type Side } from "./sides.ts";
import { compareFigures, ratioCell } from "../harness/verdict.ts";

interface PairedFlags extends Plan, ProjectFlags {
  readonly redis?: true;
  readonly tracing?: true;
  readonly runs: number;
}

export const buildCommand = new Command("build")
  .description("builds the library from the working tree into a project, for --installed of other commands")
  .argument("<directory>", "the project; its node_modules/aspen is replaced")
  .action((directory: string) => buildProject(resolve(directory)));

export const pairedCommand = commandWithProjects("paired")
  .description(
    "an embedded node of the working tree and of the last release, in turns; exits with 1 if a row is behind",
  )
  .option("--redis", "also measure Redis, with ioredis and BullMQ")
  .option("--tracing", "also measure the working tree with tracing on, and every span sampled")
  .option("--rows <list>", `some of ${GROUPS.join(", ")}`, someOf(GROUPS), GROUPS)
  .option("--callers <list>", "how many calls or jobs are under way at a time", wholeNumbers, [1, 64])
  .option("--keys <n>", "also measure gets of this many keys, such as 1000000", wholeNumber)
  .option("--runs <n>", "how often all is measured, each time with new processes", wholeNumber, 3)
  .option("--rounds <n>", "the turns of each side for a row in a run", wholeNumber, 6)
  .option("--turn-ms <n>", "the duration of a turn", wholeNumber, 500)
  .action(async (flags: PairedFlags) => {
    if (flags.redis) requireRedis();
    const { current, release } = await prepareProjects(flags);
    const sides = [await aspenSide("current", current), await aspenSide("release", release)];
    if (flags.redis) sides.push(await redisSide());
    if (flags.tracing) sides.push(await aspenSide("traced", current, true));
    const runs: MeasuredRow[][] = [];
    for (let run = 1; run <= flags.runs; run += 1) {
      console.error(`run ${run} of ${flags.runs}`);
      runs.push(await measureRun(sides, flags));
    }
    const behind = report(sides, runs);
    if (behind.length > 0) program.error(`behind the release by more than the noise:\n${behind.join("\n")}`);
  });

/** Prints the table. @returns the titles of the rows in which the first side is behind the second */
function report(sides: readonly Side[], runs: readonly (readonly MeasuredRow[])[]): string[] {
  const rows = (runs[0] ?? []).map(({ title, better }, row) => {
    const figures = sides.map((_, side) => runs.map((run) => run[row]?.figures[side] ?? []));
    const [ours = [], ...others] = figures;
    const comparisons = others.map((theirs) => compareFigures(ours, theirs, better));
    const medians = figures.map((each) => median(each.flat()));
    const verdict = comparisons[0]?.verdict;
    return { title, verdict, cells: [title, ...medians, ...comparisons.map(ratioCell), verdict] };
  });
  const names = sides.map(({ name }) => name);
  const ratios = names.slice(1).map((name) => `current ÷ ${name}`);
  printTable(
    ["one embedded node", ...names, ...ratios, "against the release"],
    rows.map(({ cells }) => cells),
  );
  return rows.filter(({ verdict }) => verdict === "behind").map(({ title }) => title);
}
