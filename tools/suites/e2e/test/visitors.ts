/** A service that uses watches, the log, large values and a worker, while other processes open its directory. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type * as Embedded from "@aspenjs/embedded";
import type { LogAction, TransactionOperation } from "@aspenjs/kv";
import { expect, onTestFinished } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { onceReady, within } from "../src/bounded-wait.ts";

export const CURRENT = join(import.meta.dirname, "../../../../packages/embedded/src/index.ts");
const PROGRAM = join(import.meta.dirname, "programs/visitor.ts");
const STEP_MS_MAX = 60_000;
/** An earlier release compiles its sources at its first start. */
const START_MS_MAX = 180_000;
const LARGE_LENGTH = 1_100_000;
/** Its multiples spread the moments of the kills evenly over the time that a visit takes. */
const GOLDEN_RATIO = 0.618_034;

/** Each release is given as the path of its module that exports `open`. */
interface Scenario {
  /** The release of each node. The service runs the first node, and the last one leads. */
  readonly nodes: readonly string[];
  /** The releases of the visitors, which take turns. */
  readonly visitors: readonly string[];
  readonly visitCount: number;
  /** A process makes several visits, because its start costs far more than a visit. It is killed during its last one. */
  readonly processCount: number;
}

async function openCluster(modules: readonly string[]) {
  const root = await mkdtemp(join(tmpdir(), "aspen-visitors-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const peers = (await freePorts(modules.length)).map((port) => `127.0.0.1:${port}`);
  const optionsOf = (place: number): Embedded.OpenOptions => ({
    directory: join(root, String(place)),
    shared: true,
    deadlineMs: START_MS_MAX,
    callDeadlineMs: STEP_MS_MAX,
    ...(peers.length > 1 && { peers, listen: peers[place] ?? "", secret: "5a".repeat(32) }),
  });
  const load = createRequire(import.meta.url) as (module: string) => typeof Embedded;
  const nodes = await Promise.all(modules.map((module, place) => load(module).open(optionsOf(place))));
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.close()))), STEP_MS_MAX);
  const service = nodes[0] ?? expect.fail("a cluster has a node");
  const lead = async (): Promise<void> => {
    const leader = nodes.at(-1)?.nodeId;
    if ((await service.cluster.getLeader())?.nodeId === leader) return;
    await onceReady(STEP_MS_MAX, () => service.cluster.transferLeadership(leader));
  };
  const voters = async () => (await service.cluster.currentState()).membership.voters;
  await expect.poll(voters, { timeout: STEP_MS_MAX }).toHaveLength(nodes.length);
  await lead();
  return { service, options: optionsOf(0), lead };
}

/** Runs one visiting process, and returns the keys of its acknowledged writes. */
async function runVisitor(
  module: string,
  number: number,
  visitCount: number,
  options: object,
): Promise<readonly string[]> {
  const name = `visitor-${number}`;
  const words = ["--conditions=@aspenjs/source", PROGRAM, module, name, JSON.stringify(options)];
  const child = spawn(process.execPath, words);
  const kill = () => child.kill("SIGKILL");
  const keys: string[] = [];
  let errors = "";
  let startMs = 0;
  child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
  createInterface(child.stdout).on("line", (line) => {
    if (line !== "opening") return void keys.push(line);
    const lastVisitMs = performance.now() - startMs;
    startMs += lastVisitMs;
    if (keys.length === visitCount - 1) setTimeout(kill, lastVisitMs * ((number * GOLDEN_RATIO) % 1));
  });
  const end = await within(2 * STEP_MS_MAX, `${name} ends`, once(child, "close")).finally(kill);
  expect(end, errors).toEqual([null, "SIGKILL"]);
  return keys;
}

function keysOf(write: LogAction | TransactionOperation): readonly string[] {
  if (write.kind === "transaction") return write.success.flatMap(keysOf);
  return write.kind === "set" || write.kind === "add" ? [write.key] : [];
}

/** Starts the streams of the service. `seen` resolves with what they have reported before the key `sums/end`. */
async function observe({ store, log }: Embedded.AspenClient) {
  const watch = await store.watch({ filter: { kind: "prefix", prefix: "" } });
  const subscription = await log.subscribe({ keyPrefixes: ["sums/", "large"] });
  const readWatch = async (keys: string[]) => {
    for await (const { changes } of watch) {
      for (const change of changes) {
        const { key } = change.kind === "put" ? change.entry : change;
        if (key === "sums/end") return keys;
        if (key === "large" || key.startsWith("sums/")) keys.push(key);
      }
    }
    return expect.fail("the watch has ended");
  };
  const readLog = async (keys: string[]) => {
    const writeIds = new Set<string>();
    for await (const { records } of subscription) {
      for (const { action, write } of records.filter((record) => record.kind === "command")) {
        // The log also has the retries of a write, which have no effect.
        const writeId = `${write?.sessionId} ${write?.sequence}`;
        if (write !== undefined && writeIds.has(writeId)) continue;
        writeIds.add(writeId);
        if (action.kind === "set" && action.key === "sums/end") return keys;
        keys.push(...keysOf(action));
      }
    }
    return expect.fail("the subscription has ended");
  };
  return { seen: Promise.all([readWatch([]), readLog([])]) };
}

export async function expectUndisturbedService({ nodes, visitors, visitCount, processCount }: Scenario): Promise<void> {
  const { service, options, lead } = await openCluster(nodes);
  const { seen } = await observe(service);
  const acknowledged: string[] = [];
  const queue = service.queue<number>("jobs");
  const workerErrors: unknown[] = [];
  const worker = queue.work((job, { tx }) => tx.add(`sums/job-${job}`, 1), {
    concurrency: 4,
    onError: (error) => void workerErrors.push(error),
  });
  let isOver = false;
  onTestFinished(() => void (isOver = true));

  const repeat = async (pauseMs: number, call: (round: number) => Promise<string>): Promise<void> => {
    for (let round = 1; ; round += 1) {
      acknowledged.push(await call(round));
      if (isOver) return;
      await sleep(pauseMs);
    }
  };
  const addSum = async (round: number): Promise<string> => {
    const sum = { kind: "add", key: `sums/service-${round}`, amount: 1 } as const;
    await service.store.write({ kind: "transaction", compares: [], success: [sum], failure: [] });
    return sum.key;
  };
  const replaceLarge = async (round: number): Promise<string> => {
    // Few distinct contents keep the directory small in a long run.
    const value = String(round % 10).repeat(LARGE_LENGTH);
    await service.put("large", value);
    expect((await service.get("large")) === value).toBe(true);
    return "large";
  };
  const addJob = (round: number) => queue.add(round).then(() => `sums/job-${round}`);
  const receiveVisits = async (): Promise<void> => {
    for (let count = 1; count <= processCount; count += 1) {
      if (isOver) return;
      // A busy machine may cause an election, after which the service could lead.
      await lead();
      const module = visitors[count % visitors.length] ?? "";
      acknowledged.push(...(await runVisitor(module, count, Math.ceil(visitCount / processCount), options)));
    }
    isOver = true;
  };
  const work = async (): Promise<void> => {
    acknowledged.push(await replaceLarge(0));
    await Promise.all([receiveVisits(), repeat(20, addSum), repeat(500, replaceLarge), repeat(250, addJob)]);
    const jobCount = acknowledged.filter((key) => key.startsWith("sums/job-")).length;
    await expect.poll(() => service.count("sums/job-"), { timeout: STEP_MS_MAX }).toBe(jobCount);
    await worker.close();
    await service.put("sums/end", "");
  };

  const startMs = performance.now();
  const [[watched, logged]] = await Promise.all([seen, work()]);
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  console.log(`${visitCount} visits in ${seconds} s, ${acknowledged.length} acknowledged writes`);
  expect(workerErrors).toEqual([]);
  // A killed visitor may have written without an acknowledgement.
  const known = new Set(acknowledged);
  expect(watched.filter((key) => known.has(key)).toSorted()).toEqual(acknowledged.toSorted());
  // The log also has the transactions of the worker whose conditions did not hold, so a job may appear twice.
  const isJob = (key: string): boolean => key.startsWith("sums/job-");
  expect(logged.filter((key) => !isJob(key))).toEqual(watched.filter((key) => !isJob(key)));
  expect([...new Set(logged.filter(isJob))].toSorted()).toEqual(watched.filter(isJob).toSorted());
}
