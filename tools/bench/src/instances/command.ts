import { someOf, wholeNumber } from "../harness/flags.ts";
import { commandWithProjects, prepareCurrent, prepareRelease } from "../harness/projects.ts";
import { requireRedis } from "../harness/redis-server.ts";
import { formatFigure, formatRatio, printTable } from "../harness/table.ts";
import { fill, GROUPS, type Plan } from "./rows.ts";
import { createRoute, startOnAspen, startOnFloor, startOnRedis, type Service } from "./service.ts";

const NAMES = Object.keys(GROUPS) as (keyof typeof GROUPS)[];

interface InstancesFlags extends Plan {
  readonly installed?: string;
  readonly release?: string | false;
  readonly rows: Readonly<typeof NAMES>;
  readonly delayMs?: number;
}

export const instancesCommand = commandWithProjects("instances")
  .description("three embedded instances at a follower, next to the last release, a floor and Redis; prints Markdown")
  .option("--no-release", "leave the last release out")
  .option("--rows <list>", `some of ${NAMES.join(", ")}`, someOf(NAMES), NAMES)
  .option("--rounds <n>", "the turns of each side for a row", wholeNumber, 5)
  .option("--turn-ms <n>", "the duration of a turn", wholeNumber, 500)
  .option("--keys <n>", "the number of keys", wholeNumber, 10_000)
  .option("--users <n>", "the number of sessions in Express", wholeNumber, 6_000)
  .option("--paced-puts <n>", "the number of puts at 20 a second", wholeNumber, 300)
  .option("--delay-ms <n>", "a delay in each direction between all instances and servers, by a proxy", wholeNumber)
  .action(async (flags: InstancesFlags) => {
    requireRedis();
    const columns = await startColumns(flags);
    const ratios = [...columns.keys()].slice(1).map((name) => `÷ ${name}`);
    const rows: string[][] = [];
    for (const name of NAMES.filter((each) => flags.rows.includes(each))) {
      console.error(`${Math.round(process.uptime())} s, measuring: ${name}`);
      const { kinds, measure } = GROUPS[name];
      const services = [...columns.values()].filter(({ kind }) => kinds.includes(kind));
      for (const { title, figures } of await measure(services, flags)) {
        const [current, ...others] = [...columns.values()].map((service) => figures[services.indexOf(service)]);
        rows.push([
          title,
          ...[current, ...others].map(formatFigure),
          ...others.map((other) => formatRatio(current, other)),
        ]);
      }
    }
    const title = flags.delayMs === undefined ? "three instances" : `${flags.delayMs} ms of delay`;
    printTable([`${title}, at a follower`, ...columns.keys(), ...ratios], rows);
    // The listeners of the exit stop all processes and remove their data.
    process.exit();
  });

/** Starts and fills the services, and returns them by the title of their column. */
async function startColumns(flags: InstancesFlags): Promise<Map<string, Service>> {
  const current = await prepareCurrent(flags.installed);
  const release = flags.release === false ? undefined : await prepareRelease(flags.release);
  const route = createRoute(flags.delayMs);
  const starts = {
    current: startOnAspen(current, route),
    ...(release !== undefined && { release: startOnAspen(release, route) }),
    floor: startOnFloor(route),
    Redis: startOnRedis(route, "always"),
    "Redis, everysec": startOnRedis(route, "everysec"),
  };
  const columns = Object.entries(starts).map(async ([title, started]) => {
    const service = await started;
    await fill(service, flags);
    return [title, service] as const;
  });
  return new Map(await Promise.all(columns));
}
