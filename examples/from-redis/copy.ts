// Copies keys, sessions, jobs and schedulers from Redis to Aspen. It sends Redis only commands that read.
import { parseArgs } from "node:util";
import { connect, open, openMemory } from "aspen";
import { copyKeys } from "./keys.ts";
import { assertNoWorkers, copyQueue, findQueues } from "./queues.ts";
import { connectRedis, listOtherDatabases } from "./redis.ts";
import { printable, Report } from "./report.ts";
import type { Run } from "./run.ts";

const OPTIONS = {
  "dry-run": { type: "boolean", default: false },
  directory: { type: "string" },
  "session-prefix": { type: "string", default: "sess:" },
  "bull-prefix": { type: "string", default: "bull" },
  "time-zone": { type: "string" },
} as const;

const stopping = new AbortController();
const { signal } = stopping;
for (const name of ["SIGINT", "SIGTERM"]) process.once(name, () => stopping.abort());

function openAspen(isDryRun: boolean, directory: string | undefined): Promise<Run["aspen"]> {
  const { PEERS, ASPEN_SECRET, ASPEN_TICKET } = process.env;
  if (isDryRun) return openMemory({ realTime: true });
  if (directory !== undefined) return open({ directory, signal });
  if (PEERS) return connect({ peers: PEERS.split(","), secret: ASPEN_SECRET, signal });
  if (ASPEN_TICKET) return connect({ ticket: ASPEN_TICKET, signal });
  throw new Error("set PEERS and ASPEN_SECRET, or ASPEN_TICKET, or pass --directory or --dry-run");
}

async function copyAll(run: Run): Promise<void> {
  const queues = await findQueues(run);
  if (!run.isDryRun) await assertNoWorkers(run, queues);
  await listOtherDatabases(run.redis, run.report);
  // The keys come first, because a job may start at once and read them.
  await copyKeys(run, queues);
  for (const queue of queues) await copyQueue(run, queue);
}

const report = new Report();
let redis: Run["redis"] | undefined;
let aspen: Run["aspen"] | undefined;
try {
  const { values } = parseArgs({ options: OPTIONS });
  const { "dry-run": isDryRun, "session-prefix": sessionPrefix, "bull-prefix": bullPrefix } = values;
  redis = await connectRedis(process.env["REDIS_URL"]);
  aspen = await openAspen(isDryRun, values.directory);
  await copyAll({ redis, aspen, report, signal, isDryRun, sessionPrefix, bullPrefix, timeZone: values["time-zone"] });
  console.error(`${isDryRun ? "dry run, nothing was stored" : "done"}: ${report.totals()}`);
  process.exitCode = report.hasLines ? 2 : 0;
} catch (error) {
  console.error(signal.aborted ? "interrupted" : `failed: ${printable((error as Error).message)}`);
  if (aspen !== undefined) console.error(`so far: ${report.totals()}. Run the command again to continue.`);
  process.exitCode = signal.aborted ? 130 : 1;
} finally {
  redis?.disconnect();
  await aspen?.close();
}
