import { someOf, wholeNumber } from "../flags.ts";
import { commandWithProjects, prepareProjects, type ProjectFlags } from "../projects.ts";
import { requireRedis } from "../redis-server.ts";
import { formatFigure, formatRatio, printTable } from "../table.ts";
import { fill, GROUPS, type Plan, type Row } from "./rows.ts";
import { createRoute, startOnAspen, startOnRedis } from "./service.ts";

const NAMES = Object.keys(GROUPS) as (keyof typeof GROUPS)[];

interface InstancesFlags extends Plan, ProjectFlags {
  readonly rows: Readonly<typeof NAMES>;
  readonly delayMs?: number;
}

export const instancesCommand = commandWithProjects("instances")
  .description("three embedded instances at a follower, in turns with the last release and Redis; prints Markdown")
  .option("--rows <list>", `some of ${NAMES.join(", ")}`, someOf(NAMES), NAMES)
  .option("--rounds <n>", "the turns of each side for a row", wholeNumber, 5)
  .option("--turn-ms <n>", "the duration of a turn; the waits for flushes and rest scale with it", wholeNumber, 500)
  .option("--keys <n>", "the number of keys", wholeNumber, 10_000)
  .option("--users <n>", "the number of sessions in Express", wholeNumber, 6_000)
  .option("--delay-ms <n>", "a delay in each direction between all instances and servers, by a proxy", wholeNumber)
  .action(async (flags: InstancesFlags) => {
    requireRedis();
    const { current, release } = await prepareProjects(flags);
    const route = createRoute(flags.delayMs);
    const services = [
      await startOnAspen(current, route),
      await startOnAspen(release, route),
      await startOnRedis(route),
    ];
    for (const service of services) await fill(service, flags);
    const rows: Row[] = [];
    for (const name of NAMES.filter((each) => flags.rows.includes(each))) {
      console.error(`measuring: ${name}`);
      rows.push(...(await GROUPS[name](services, flags)));
    }
    const title = flags.delayMs === undefined ? "three instances" : `${flags.delayMs} ms of delay`;
    printTable(
      [`${title}, at a follower`, "current", "release", "Redis", "current ÷ Redis", "release ÷ Redis"],
      rows.map(cellsOf),
    );
    // The listeners of the exit stop all processes and remove their data.
    process.exit();
  });

function cellsOf({ title, figures }: Row): string[] {
  const [current, release, redis] = figures;
  return [title, ...figures.map(formatFigure), formatRatio(current, redis), formatRatio(release, redis)];
}
