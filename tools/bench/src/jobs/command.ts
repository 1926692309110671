import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import type { AspenClient } from "@aspenjs/client";
import { Command, program } from "commander";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { repeat } from "../harness/callers.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { queueOf } from "../coordination/aspen.ts";
import { fill, work } from "../coordination/loads.ts";
import { JOB, type JobQueue } from "../coordination/system.ts";
import { wholeNumber, wholeNumbers } from "../harness/flags.ts";
import { requireInstalled } from "../harness/installed-aspen.ts";
import { installedTree } from "../harness/projects.ts";
import { requireRedis } from "../harness/redis-server.ts";
import { HOST } from "../harness/servers.ts";
import { median, MIB, sum } from "../harness/statistics.ts";
import { formatRatio, printTable } from "../harness/table.ts";
import { inTurns } from "../harness/turns.ts";
import { measureBacklogs, measureSchedules, measureSleepers } from "./backlog.ts";

interface JobsFlags {
  readonly installed?: readonly string[];
  readonly nodes: number;
  readonly retained?: number;
  readonly backlog?: readonly number[];
  readonly schedules?: readonly number[];
  readonly sleepers?: readonly number[];
  readonly sleepMs: number;
  readonly withStep?: boolean;
}

/** Pairs of a worker's concurrency and the number of jobs that are queued before it is measured. */
const POINTS = [
  [1, 5_000],
  [16, 25_000],
  [256, 40_000],
] as const;
const POINT_MS = 1_500;
const ROUNDS = 3;
const KEPT_JOBS = 10_000;

export const jobsCommand = new Command("jobs")
  .description("jobs processed on embedded nodes, compared with BullMQ; prints Markdown")
  .option("--installed <directories...>", "projects in which aspen is installed; by default the sources are installed")
  .option("--nodes <n>", "how many nodes the program opens", wholeNumber, 1)
  .option("--retained <n>", "instead, show memory and disk over this many jobs with retention", wholeNumber)
  .option("--backlog <counts>", "instead, start workers on one node with this many delayed jobs", wholeNumbers)
  .option("--schedules <counts>", "instead, start workers on one node with this many due schedules", wholeNumbers)
  .option("--sleepers <counts>", "instead, run this many jobs that sleep once, on one node", wholeNumbers)
  .option("--sleep-ms <n>", "how long each of the sleepers sleeps", wholeNumber, 30_000)
  .option("--with-step", "each of the sleepers runs a step beside its sleep, in Promise.all")
  .action(
    async ({ installed, nodes, retained, backlog, schedules, sleepers, sleepMs, withStep = false }: JobsFlags) => {
      const usesLoneNodes = backlog !== undefined || schedules !== undefined || sleepers !== undefined;
      if (usesLoneNodes && (nodes > 1 || retained !== undefined)) {
        program.error("--backlog, --schedules and --sleepers exclude --nodes and --retained");
      }
      if (retained === undefined && !usesLoneNodes) requireRedis();
      const directory = new TemporaryDirectory().path;
      const projects = installed ?? [await installedTree()];
      if (backlog !== undefined) await measureBacklogs(projects, backlog);
      if (schedules !== undefined) await measureSchedules(projects, schedules);
      if (sleepers !== undefined) await measureSleepers(projects, sleepers, { sleepMs, hasStep: withStep });
      if (usesLoneNodes) return;
      const data = (position: number): string => join(directory, `data-${position}`);
      const clusters: AspenClient[][] = [];
      for (const [position, project] of projects.entries()) {
        clusters.push(await openNodes(project, data(position), nodes));
      }
      const clients = clusters.flatMap((cluster) => cluster.slice(0, 1));
      if (retained === undefined) await compare(clients);
      else for (const [position, aspen] of clients.entries()) await retain(aspen, data(position), retained);
      await Promise.all(clusters.flat().map((aspen) => aspen.close()));
    },
  );

/** Opens embedded nodes in this process, and returns their clients, with the leader's first. */
async function openNodes(project: string, root: string, count: number): Promise<AspenClient[]> {
  const { open } = requireInstalled(project);
  const peers = (await freePorts(count)).map((port) => `${HOST}:${port}`);
  const nodes = await Promise.all(
    peers.map((listen, place) =>
      open({ directory: join(root, String(place)), ...(count > 1 && { listen, peers, secret: "5a".repeat(32) }) }),
    ),
  );
  const leaderId = (await nodes[0]?.cluster.getLeader())?.nodeId;
  return nodes.sort((left, right) => Number(right.nodeId === leaderId) - Number(left.nodeId === leaderId));
}

/** The systems take turns, and each gets the median of its rounds. */
async function compare(clients: readonly AspenClient[]): Promise<void> {
  const redis = await (await import("../coordination/redis.ts")).startRedis();
  const sides = [
    async () => (await redis.queue?.("jobs")) as JobQueue,
    ...clients.map((aspen) => async () => queueOf(aspen, "jobs")),
  ];
  const lines = [];
  for (const [concurrency, jobCount] of POINTS.toReversed()) {
    const turn = async (openQueue: () => Promise<JobQueue>): Promise<number> => {
      const queue = await openQueue();
      await fill(queue, jobCount);
      const rate = await work(queue, jobCount, concurrency, POINT_MS);
      await queue.close();
      return rate;
    };
    const rates = await inTurns(sides, ROUNDS, turn, "fixed");
    const [theirs = 0, ...ours] = rates.map(median);
    lines.unshift([concurrency, theirs, ...ours.flatMap((rate) => [rate, formatRatio(rate, theirs)])]);
  }
  await redis.close();
  printTable(["concurrency", "BullMQ", ...clients.flatMap(() => ["Aspen", "ratio"])], lines);
}

/**
 * Prints memory and disk use while a queue with retention runs jobs. Every tenth job stores a step, and every hundredth
 * fails for good.
 */
async function retain(aspen: AspenClient, directory: string, jobCount: number): Promise<void> {
  const queue = aspen.queue<typeof JOB & { number: number }>("kept", {
    keep: { completed: { count: KEPT_JOBS, ageMs: 3_600_000 }, dead: { count: 100 } },
  });
  queue.work(
    async ({ number }, { step, fail }) => {
      if (number % 10 === 0) await step("first", () => number);
      return number % 100 === 0 ? fail("no") : number;
    },
    { concurrency: 256, onFail: () => undefined },
  );
  const lines: number[][] = [];
  const startMs = performance.now();
  for (let count = KEPT_JOBS; count <= jobCount; count += KEPT_JOBS) {
    await queue.addMany(repeat(KEPT_JOBS, (number) => ({ ...JOB, number })));
    await queue.untilEmpty();
    if (count < ((lines.length + 1) * jobCount) / 10) continue;
    const sizes = globSync(join(directory, "**")).map((path) => statSync(path, { throwIfNoEntry: false })?.size ?? 0);
    lines.push([
      count,
      (performance.now() - startMs) / 1_000,
      await aspen.count("coordination/"),
      process.memoryUsage.rss() / MIB,
      sum(sizes) / MIB,
    ]);
  }
  printTable(["jobs", "seconds", "keys", "MiB of memory", "MiB on disk"], lines);
}
