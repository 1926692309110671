import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { Command } from "commander";
import { bundleInto, REDIS_PROJECT } from "../harness/bundled-program.ts";
import { someOf, wholeNumber, wholeNumbers } from "../harness/flags.ts";
import { installedTree, requireAspen } from "../harness/projects.ts";
import { requireRedis, startRedisServer } from "../harness/redis-server.ts";
import { Servers } from "../harness/servers.ts";
import { formatFigure, printTable } from "../harness/table.ts";
import type { Figures, HostTask } from "./host.ts";

const TABLES = ["requests", "state"] as const;

interface EmbeddedFlags {
  readonly installed?: string;
  readonly release?: string;
  readonly tables: readonly (typeof TABLES)[number][];
  readonly keys: readonly number[];
  readonly seconds: number;
}

type RunHost = (task: Omit<HostTask, "durationMs">) => Promise<Figures>;

const ROWS = [
  ["ms from the start of the process to the first write", "start"],
  ["longest pause of the event loop, ms", "pause"],
  ["at rest: MiB of the process", "restMemory"],
  ["at rest: % of a core", "restPercent"],
  ["most MiB of the process under load", "peak"],
  ...["puts", "gets", "puts with a time to live"].flatMap((name) => [
    [`${name} a second, 1 caller`, `${name} 1`] as const,
    [`${name} a second, 64 callers`, `${name} 64`] as const,
  ]),
] as const;

export const embeddedCommand = new Command("embedded")
  .description("start, memory, requests and recovery of a node in a program, compared with Redis; prints Markdown")
  .option("--installed <directory>", "a project in which aspen is installed; by default the sources are installed")
  .option("--release <directory>", "a project with another version, which the table of large states also measures")
  .option("--tables <list>", `some of ${TABLES.join(", ")}`, someOf(TABLES), TABLES)
  .option("--keys <list>", "key counts for memory and recovery", wholeNumbers, [1e5, 1e6])
  .option("--seconds <n>", "duration of each point; the other phases scale with it", wholeNumber, 2)
  .action(async ({ installed, release, tables, keys, seconds }: EmbeddedFlags) => {
    if (tables.includes("requests")) requireRedis();
    const current = await hostIn(requireAspen(installed ?? (await installedTree())), seconds);
    const versions = {
      current,
      ...(release !== undefined && { release: await hostIn(requireAspen(release), seconds) }),
    };
    if (tables.includes("requests")) await compareRequests(current, await hostIn(REDIS_PROJECT, seconds));
    if (tables.includes("state")) await measureStates(versions, keys);
  });

async function measureStates(versions: Readonly<Record<string, RunHost>>, keys: readonly number[]): Promise<void> {
  const rows = [];
  for (const count of keys) {
    for (const [version, aspen] of Object.entries(versions)) {
      const task = { target: `data-${count}`, keys: count };
      const { peak, overwrites, writtenKb, pause } = await aspen({ ...task, step: "growth" });
      const { start } = await aspen({ ...task, step: "start" });
      rows.push([count, version, ...[peak, overwrites, writtenKb, pause, start].map(formatFigure)]);
    }
  }
  const head = ["keys", "version", "most MiB under load", "overwrites a second", "KB written for a put"];
  printTable([...head, "longest pause, ms", "ms to start after `kill -9`"], rows);
}

async function compareRequests(aspen: RunHost, ioredis: RunHost): Promise<void> {
  const task = { step: "requests", keys: 10_000 } as const;
  const ours = await aspen({ ...task, target: "data" });
  const redis = await startRedisServer(["--save", ""]);
  const theirs = await ioredis({ ...task, target: redis.port }).finally(redis.stop);
  const rows = ROWS.map(([title, name]) => [
    title,
    ...[ours[name], theirs[name], Number(ours[name]) / Number(theirs[name])].map(formatFigure),
  ]);
  printTable(["one program", "Aspen", "ioredis", "Aspen ÷ ioredis"], rows);
}

/** Runs `host.ts` with the packages of a project. */
async function hostIn(project: string, seconds: number): Promise<RunHost> {
  const script = fileURLToPath(await bundleInto(project, new URL("host.ts", import.meta.url)));
  const hosts = new Servers(process.execPath);
  return async (task) => {
    const child = hosts.start([script, JSON.stringify({ ...task, durationMs: seconds * 1_000 })]);
    let output = "";
    child.stdout?.on("data", (chunk: Buffer) => (output += chunk.toString()));
    child.stderr?.pipe(process.stderr);
    await once(child, "close");
    if (output === "") throw new Error(`the step "${task.step}" has ended without figures`);
    return JSON.parse(output) as Figures;
  };
}
