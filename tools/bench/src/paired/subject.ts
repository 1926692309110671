/** The measured program. `bundleInto` builds it, so each import adds to its memory. */
import { callFor, callTimes, repeat } from "../harness/callers.ts";
import { offer } from "../harness/child-program.ts";
import { openLoneNode, openLoneRedis, type LoneStore } from "../harness/lone-store.ts";
import { ownCpuUs, ownPeakMib, untilIdle } from "../harness/process-usage.ts";
import type { inRequest } from "./traced-sdk.ts";

export interface Turn {
  readonly kind: "put" | "ttl" | "get" | "mix" | "job";
  readonly callers: number;
  readonly keys: number;
  /** The number of the first key. Default: 0. */
  readonly firstKey?: number;
  readonly durationMs: number;
}

export type Subject = typeof functions;

interface Store extends LoneStore {
  addJobs(count: number): Promise<unknown>;
  work(concurrency: number, handle: () => void): Promise<{ close(): Promise<unknown> }>;
}

const VALUE = "v".repeat(256);
const FILLING_CALLERS = 256;
const IDLE = { coreShare: 0.1, windowMs: 25, windowsMax: 200 };

const [system, target = "", sdkUrl] = process.argv.slice(2);
const sdk = sdkUrl === undefined ? undefined : ((await import(sdkUrl)) as { inRequest: typeof inRequest });
const store = await (system === "redis" ? openRedis(Number(target)) : openAspen(target));
await store.put("first");
const startMs = performance.now();
/** The last rate of jobs by concurrency, from which a turn knows how many jobs it needs. */
const jobRates = new Map<number, number>();
let filledKeys = 0;

const functions = {
  startMs: () => startMs,
  peakMib: ownPeakMib,
  fill: (keys: number) => thenIdle(fill(keys)),
  /** Returns the calls or jobs per second. */
  rate: (turn: Turn) =>
    thenIdle(turn.kind === "job" ? jobRate(turn) : callRate(turn, turn.kind === "mix" ? mix : store[turn.kind])),
  close: () => thenIdle(store.close()),
};
offer(functions, sdk?.inRequest);

/** Waits for the task, and then for the work that the store has deferred, which must not slow down the next side. */
async function thenIdle<Result>(task: Promise<Result>): Promise<Result> {
  const result = await task;
  await untilIdle(ownCpuUs, IDLE);
  return result;
}

async function openAspen(directory: string): Promise<Store> {
  const { aspen, ...calls } = await openLoneNode({ directory, ...(sdk && { tracing: true }) }, VALUE);
  return {
    ...calls,
    addJobs: (count) => aspen.queue("jobs").addMany(repeat(count, () => VALUE)),
    work: async (concurrency, handle) => aspen.queue("jobs").work(handle, { concurrency }),
  };
}

async function openRedis(port: number): Promise<Store> {
  const connection = { host: "127.0.0.1", port };
  return {
    ...(await openLoneRedis(port, VALUE)),
    async addJobs(count) {
      const queue = new (await import("bullmq")).Queue("jobs", { connection });
      const job = { name: "job", data: VALUE, opts: { removeOnComplete: true } };
      await queue.addBulk(repeat(count, () => job));
      await queue.close();
    },
    work: async (concurrency, handle) =>
      new (await import("bullmq")).Worker("jobs", async () => handle(), { connection, concurrency }),
  };
}

function mix(key: string): Promise<unknown> {
  return Math.random() < 0.1 ? store.put(key) : store.get(key);
}

function keyOf(index: number): string {
  return `key/${String(index).padStart(7, "0")}`;
}

async function fill(keys: number): Promise<void> {
  await callTimes(FILLING_CALLERS, keys - filledKeys, () => store.put(keyOf(filledKeys++)));
}

async function callRate(turn: Turn, call: (key: string) => Promise<unknown>): Promise<number> {
  const { callers, keys, firstKey = 0, durationMs } = turn;
  const callAnyKey = () => call(keyOf(firstKey + Math.floor(Math.random() * keys)));
  return (await callFor(callers, durationMs, callAnyKey)).perSecond;
}

/** Returns the jobs processed per second. The first jobs are not timed, so that the worker's start does not count. */
async function jobRate({ callers, durationMs }: Turn): Promise<number> {
  const untimed = 2 * callers;
  const timed = Math.max(10 * callers, Math.ceil(((jobRates.get(callers) ?? 1_000) * durationMs) / 1_000));
  await thenIdle(store.addJobs(untimed + timed));
  const tookMs = Promise.withResolvers<number>();
  let count = 0;
  let fromMs = 0;
  const worker = await store.work(callers, () => {
    count += 1;
    if (count === untimed) fromMs = performance.now();
    if (count === untimed + timed) tookMs.resolve(performance.now() - fromMs);
  });
  const rate = (1_000 * timed) / (await tookMs.promise);
  await worker.close();
  jobRates.set(callers, rate);
  return rate;
}
