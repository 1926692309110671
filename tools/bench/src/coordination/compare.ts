import { Command } from "commander";
import { inParallel } from "../harness/callers.ts";
import { ETCD_PROGRAM } from "../etcd/installation.ts";
import { someOf, wholeNumber } from "../harness/flags.ts";
import { secondsOf } from "../harness/process-usage.ts";
import { isInstalled } from "../harness/servers.ts";
import { formatCell, formatRatio, printTable } from "../harness/table.ts";
import { startAspen } from "./aspen.ts";
import { startEtcd } from "./etcd.ts";
import { BATCH_JOBS, call, fill, handOver, lockAndUnlock, work } from "./loads.ts";
import type { JobQueue, System } from "./system.ts";

const ROW_NAMES = ["process", "add", "add-many", "lock", "hand-over", "hand-over-apart", "counter"] as const;
type RowName = (typeof ROW_NAMES)[number];

interface CoordinationFlags {
  readonly rows: readonly RowName[];
  readonly warmUp: number;
  readonly seconds: number;
  readonly backlog?: number;
}

interface Point {
  readonly name: string;
  readonly callers: number;
  readonly durationMs: number;
}

type Load = (system: System, point: Point) => Promise<number>;
/** @param jobCount how many jobs wait in the queue, if the load needs any */
type QueueLoad = (queue: JobQueue, point: Point, jobCount: number) => Promise<number>;
type Server = "aspen" | keyof typeof SERVERS;

interface Row {
  readonly title: string;
  readonly callers: readonly number[];
  readonly load: Load;
  /** The same load for a queue that already has a backlog of jobs. */
  readonly queueLoad?: QueueLoad;
  readonly peers: readonly { readonly name: string; readonly server: Server; readonly load?: Load }[];
}

const SERVERS = {
  // The Redis clients are loaded on demand, because other benchmarks measure this process too.
  redis: { program: "redis-server", start: async () => (await import("./redis.ts")).startRedis() },
  etcd: { program: ETCD_PROGRAM, start: startEtcd },
};
const BULLMQ = { name: "BullMQ", server: "redis" } as const;
const ETCD = { name: "etcd", server: "etcd" } as const;
const REDLOCK = { name: "redlock", server: "redis" } as const;
/** How many jobs are queued in advance for each millisecond of a measurement. A faster system finishes early. */
const JOBS_PER_MS = 15;
const PEER_WARM_UP_MS = 500;
const DELAY_MS = 86_400_000;

const ROWS: Record<RowName, Row> = {
  process: queueRow("jobs processed", [16, 256], true, (queue, { callers, durationMs }, jobCount) =>
    work(queue, jobCount, callers, durationMs),
  ),
  add: queueRow("jobs added one by one", [16, 256], false, (queue, { callers, durationMs }) =>
    call(() => queue.add(), callers, durationMs),
  ),
  "add-many": queueRow(`jobs added, ${formatCell(BATCH_JOBS)} a call`, [4], false, (queue, { callers, durationMs }) =>
    call(() => queue.addMany(BATCH_JOBS), callers, durationMs, BATCH_JOBS),
  ),
  lock: { title: "lock and unlock", callers: [1, 256], load: lockLoad(lockAndUnlock), peers: [ETCD, REDLOCK] },
  "hand-over": {
    title: "hand-overs of one lock",
    callers: [16, 256],
    load: lockLoad(handOver),
    peers: [ETCD, REDLOCK],
  },
  "hand-over-apart": {
    title: "hand-overs between clients",
    callers: [16],
    load: lockLoad(handOver, "separateLocker"),
    peers: [ETCD, REDLOCK].map((peer) => ({ ...peer, load: lockLoad(handOver) })),
  },
  counter: {
    title: "additions to one counter",
    callers: [256],
    load: plainLoad("increment"),
    peers: [{ name: "plain puts", server: "aspen", load: plainLoad("put") }],
  },
};

export const coordinationCommand = new Command("coordination")
  .description("queues, locks and counters, compared with BullMQ, redlock and etcd; prints Markdown")
  .option("--rows <list>", `some of ${ROW_NAMES.join(", ")}`, someOf(ROW_NAMES), ROW_NAMES)
  .option("--warm-up <n>", "seconds of each load on Aspen before the first point", wholeNumber, 5)
  .option("--seconds <n>", "duration of each point", wholeNumber, 4)
  .option("--backlog <n>", "also measure queues with this many waiting jobs and as many delayed ones", wholeNumber)
  .action(compareCoordination);

/** Measures each load on Aspen, and right afterwards on the systems that it is compared with. */
async function compareCoordination({ warmUp, seconds, backlog, ...flags }: CoordinationFlags): Promise<void> {
  const rows = flags.rows.map((name) => ROWS[name]);
  const systems = new Map<Server, System>();
  try {
    const aspen = await startAspen();
    systems.set("aspen", aspen);
    for (const server of new Set(rows.flatMap(({ peers }) => peers.map((peer) => peer.server)))) {
      if (server === "aspen") continue;
      const { program, start } = SERVERS[server];
      if (isInstalled(program)) systems.set(server, await start());
      else console.error(`Left out: ${program} is not on the PATH (Debian: apt install ${server}-server)`);
    }
    // Two unmeasured passes warm up the JIT compiler. The other systems get only the short one, for their clients.
    await measureRows(rows, systems, PEER_WARM_UP_MS, "first");
    await measureRows(rows, new Map([["aspen", aspen]]), warmUp * 1_000, "warm");
    const results = await measureRows(rows, systems, seconds * 1_000, "point");
    const lines = results.flatMap(({ row, callers, rate, peers }) =>
      peers.map((peer) => [row.title, callers, rate, peer.name, peer.rate, formatRatio(rate, peer.rate)]),
    );
    printTable(["per second", "callers", "Aspen", "peer", "its rate", "ratio"], lines);
    if (backlog !== undefined) await measureBacklog(aspen, results, backlog, seconds * 1_000);
  } finally {
    await Promise.all([...systems.values()].map((system) => system.close()));
  }
}

interface Result {
  readonly row: Row;
  readonly callers: number;
  readonly rate: number | undefined;
  readonly peers: readonly { readonly name: string; readonly rate: number | undefined }[];
}

async function measureRows(
  rows: readonly Row[],
  systems: ReadonlyMap<Server, System>,
  durationMs: number,
  pass: "first" | "warm" | "point",
): Promise<Result[]> {
  const results: Result[] = [];
  for (const row of rows) {
    for (const callers of row.callers) {
      const measure = async (name: string, server: Server, load = row.load): Promise<number | undefined> => {
        const system = systems.get(server);
        if (system === undefined) return undefined;
        const rate = await load(system, { name: `${pass}${results.length}`, callers, durationMs });
        if (pass === "point") console.error(`${row.title}, ${callers} callers, ${name}: ${formatCell(rate)}/s`);
        return rate;
      };
      const rate = await measure("Aspen", "aspen");
      const peers = [];
      for (const { name, server, load } of row.peers) peers.push({ name, rate: await measure(name, server, load) });
      results.push({ row, callers, rate, peers });
    }
  }
  return results;
}

async function measureBacklog(
  aspen: System,
  results: readonly Result[],
  jobCount: number,
  durationMs: number,
): Promise<void> {
  const queue = await partOf(aspen, "queue")("backlog");
  for (const delayMs of [DELAY_MS, undefined]) {
    const seconds = formatCell(await secondsOf(() => fill(queue, jobCount, delayMs)));
    console.error(
      `${formatCell(jobCount)} ${delayMs === undefined ? "waiting" : "delayed"} jobs added in ${seconds} s`,
    );
  }
  const lines = [];
  for (const { row, callers, rate } of results) {
    if (row.queueLoad === undefined) continue;
    // Each measurement may take a quarter of the jobs, so that four of them cannot empty the queue.
    const behind = await row.queueLoad(queue, { name: "backlog", callers, durationMs }, jobCount / 4);
    console.error(`${row.title}, ${callers} callers, with the backlog: ${formatCell(behind)}/s`);
    lines.push([row.title, callers, rate, behind, formatRatio(rate, behind)]);
  }
  const title = `with ${formatCell(jobCount)} waiting and ${formatCell(jobCount)} delayed`;
  printTable(["per second", "callers", "without a backlog", title, "slowdown"], lines);
}

function queueRow(title: string, callers: readonly number[], needsJobs: boolean, queueLoad: QueueLoad): Row {
  const load: Load = async (system, point) => {
    const queue = await partOf(system, "queue")(point.name);
    const jobCount = needsJobs ? point.durationMs * JOBS_PER_MS : 0;
    await fill(queue, jobCount);
    const rate = await queueLoad(queue, point, jobCount);
    await queue.close();
    return rate;
  };
  return { title, callers, load, queueLoad, peers: [BULLMQ] };
}

function lockLoad(run: typeof handOver, part: "locker" | "separateLocker" = "locker"): Load {
  return async (system, { name, callers, durationMs }) =>
    run(await inParallel(callers, partOf(system, part)), name, durationMs);
}

function plainLoad(part: "increment" | "put"): Load {
  return (system, { callers, durationMs }) => call(partOf(system, part), callers, durationMs);
}

function partOf<Name extends keyof System>(system: System, name: Name): NonNullable<System[Name]> {
  const part = system[name];
  if (part === undefined) throw new Error(`a row needs ${name} of a system that has none`);
  return part;
}
