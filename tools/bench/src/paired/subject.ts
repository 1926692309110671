/**
 * The measured program. It runs with its types stripped, and imports nothing from the workspace, because that would add
 * to its memory.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import type { inRequest } from "./traced-sdk.ts";

export interface Turn {
  readonly kind: "put" | "ttl" | "get" | "mix" | "job";
  readonly callers: number;
  readonly keys: number;
  /** The number of the first key. Default: 0. */
  readonly firstKey?: number;
  readonly durationMs: number;
}

/** Each order is answered with one figure. */
export type Order =
  | Turn
  | { readonly kind: "fill"; readonly keys: number }
  | { readonly kind: "start" | "peak" | "close" };

interface Store {
  put(key: string): Promise<unknown>;
  ttl(key: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
  addJobs(count: number): Promise<unknown>;
  work(concurrency: number, handle: () => void): Promise<{ close(): Promise<unknown> }>;
  close(): Promise<unknown>;
}

const VALUE = "v".repeat(256);
const TTL_MS = 600_000;
const FILLING_CALLERS = 256;
/** The process is at rest when it uses less than a tenth of a core for this long. */
const REST_MS = 25;
const REST_CHECKS_MAX = 200;

const [system, target = "", sdkUrl] = process.argv.slice(2);
const sdk = sdkUrl === undefined ? undefined : ((await import(sdkUrl)) as { inRequest: typeof inRequest });
const store = await (system === "redis" ? openRedis(Number(target)) : openAspen(target));
await store.put("first");
const startMs = performance.now();
/** The last rate of jobs by concurrency, from which a turn knows how many jobs it needs. */
const jobRates = new Map<number, number>();
let filledKeys = 0;

process.on("message", (order: Order) => {
  (sdk?.inRequest(() => carryOut(order)) ?? carryOut(order)).then(
    (answer) => process.send?.({ answer }),
    (error: unknown) => process.send?.({ failure: String(error) }),
  );
});
process.once("disconnect", () => process.exit());

async function carryOut(order: Order): Promise<number> {
  if (order.kind === "start") return startMs;
  if (order.kind === "peak") return process.resourceUsage().maxRSS / 1_024;
  let figure = 0;
  if (order.kind === "fill") await fill(order.keys);
  else if (!("callers" in order)) await store.close();
  else {
    figure = await (order.kind === "job"
      ? jobRate(order)
      : callRate(order, order.kind === "mix" ? mix : store[order.kind]));
  }
  // Work that the store has put off must not slow down the turn of the next system.
  await untilAtRest();
  return figure;
}

async function openAspen(directory: string): Promise<Store> {
  const installed = "aspen";
  const { open } = (await import(installed)) as { open: (options: object) => Promise<AspenClient> };
  const aspen = await open({ directory, callDeadlineMs: 60_000, ...(sdk && { tracing: true }) });
  return {
    put: (key) => aspen.put(key, VALUE),
    ttl: (key) => aspen.put(key, VALUE, { ttlMs: TTL_MS }),
    get: (key) => aspen.get(key),
    addJobs: (count) => aspen.queue("jobs").addMany(Array.from({ length: count }, () => VALUE)),
    work: async (concurrency, handle) => aspen.queue("jobs").work(handle, { concurrency }),
    close: () => aspen.close(),
  };
}

async function openRedis(port: number): Promise<Store> {
  const connection = { host: "127.0.0.1", port };
  const redis = new (await import("ioredis")).Redis(connection);
  return {
    put: (key) => redis.set(key, VALUE),
    ttl: (key) => redis.set(key, VALUE, "PX", TTL_MS),
    get: (key) => redis.get(key),
    async addJobs(count) {
      const queue = new (await import("bullmq")).Queue("jobs", { connection });
      const job = { name: "job", data: VALUE, opts: { removeOnComplete: true } };
      await queue.addBulk(Array.from({ length: count }, () => job));
      await queue.close();
    },
    work: async (concurrency, handle) =>
      new (await import("bullmq")).Worker("jobs", async () => handle(), { connection, concurrency }),
    close: () => redis.quit(),
  };
}

function mix(key: string): Promise<unknown> {
  return Math.random() < 0.1 ? store.put(key) : store.get(key);
}

function keyOf(index: number): string {
  return `key/${String(index).padStart(7, "0")}`;
}

async function fill(keys: number): Promise<void> {
  await inParallel(FILLING_CALLERS, async () => {
    while (filledKeys < keys) {
      filledKeys += 1;
      await store.put(keyOf(filledKeys - 1));
    }
  });
}

async function callRate(turn: Turn, call: (key: string) => Promise<unknown>): Promise<number> {
  const { callers, keys, firstKey = 0, durationMs } = turn;
  const fromMs = performance.now();
  let count = 0;
  await inParallel(callers, async () => {
    for (; performance.now() < fromMs + durationMs; count += 1) {
      await call(keyOf(firstKey + Math.floor(Math.random() * keys)));
    }
  });
  return (1_000 * count) / (performance.now() - fromMs);
}

/** Returns the jobs processed per second. The first jobs are not timed, so that the worker's start does not count. */
async function jobRate({ callers, durationMs }: Turn): Promise<number> {
  const untimed = 2 * callers;
  const timed = Math.max(10 * callers, Math.ceil(((jobRates.get(callers) ?? 1_000) * durationMs) / 1_000));
  await store.addJobs(untimed + timed);
  await untilAtRest();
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

async function inParallel(callers: number, run: () => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: callers }, run));
}

async function untilAtRest(): Promise<void> {
  for (let check = 0; check < REST_CHECKS_MAX; check += 1) {
    const before = process.cpuUsage();
    await sleep(REST_MS);
    const { user, system: kernel } = process.cpuUsage(before);
    if (user + kernel < 100 * REST_MS) return;
  }
}
