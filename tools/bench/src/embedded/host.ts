/**
 * The measured program. It runs with its types stripped, and imports nothing from the workspace, because that would add
 * to its memory.
 */
import { hash, randomBytes, randomInt } from "node:crypto";
import { readFileSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";

export interface HostTask {
  readonly step: keyof typeof STEPS;
  /** A data directory, or the port of Redis. */
  readonly target: string | number;
  readonly keys: number;
  readonly durationMs: number;
}

export type Figures = Record<string, number>;

interface Store {
  put(key: string, value: string, options?: { ttlMs: number }): Promise<unknown>;
  get(key: string): Promise<unknown>;
}

const STEPS = { start: async () => {}, requests, growth };
const { step, target, keys, durationMs } = JSON.parse(process.argv[2] ?? "") as HostTask;
const figures: Figures = {};
const keyOf = (index: number): string => `user/${hash("md5", String(index)).slice(0, 16)}`;
const value = randomBytes(128).toString("hex");

let pauseMs = 0;
let pauses = watchPauses();
const store = await openStore();
await store.put("first", value);
figures["start"] = performance.now();
await STEPS[step]();
writeSync(1, JSON.stringify({ ...figures, pause: pauseMs, peak: process.resourceUsage().maxRSS / 1_024 }));
process.kill(process.pid, "SIGKILL");

async function openStore(): Promise<Store> {
  if (typeof target === "string") {
    const installed = "aspen";
    const { open } = (await import(installed)) as { open: (options: object) => Promise<AspenClient> };
    return open({ directory: target, callDeadlineMs: 60_000 });
  }
  const redis = new (await import("ioredis")).Redis(target, "127.0.0.1");
  return {
    put: (key, text, options) => (options ? redis.set(key, text, "PX", options.ttlMs) : redis.set(key, text)),
    get: (key) => redis.get(key),
  };
}

async function requests(): Promise<void> {
  clearInterval(pauses);
  // The pause lets startup work finish: V8 collects garbage after 8 or 16 s, and the first flush comes within 10 s.
  await sleep(10 * durationMs);
  const before = process.cpuUsage();
  await sleep(2.5 * durationMs);
  const { user, system } = process.cpuUsage(before);
  figures["restPercent"] = (user + system) / (2.5 * durationMs) / 10;
  figures["restMemory"] = process.memoryUsage.rss() / 2 ** 20;
  const names = Array.from({ length: keys }, (_, index) => keyOf(index));
  const anyKey = (): string => names[randomInt(keys)] as string;
  pauses = watchPauses();
  await fill();
  const calls = {
    puts: () => store.put(anyKey(), value),
    gets: () => store.get(anyKey()),
    "puts with a time to live": () => store.put(anyKey(), value, { ttlMs: 600_000 }),
  };
  for (const [name, call] of Object.entries(calls)) {
    for (const callers of [1, 64]) {
      await rateOf(callers, durationMs / 2, call);
      figures[`${name} ${callers}`] = await rateOf(callers, durationMs, call);
    }
  }
}

async function growth(): Promise<void> {
  await fill();
  const beforeBytes = writtenBytes();
  let puts = 0;
  figures["overwrites"] = await rateOf(64, 6 * durationMs, () => {
    puts += 1;
    return store.put(keyOf(randomInt(keys)), value);
  });
  figures["writtenKb"] = (writtenBytes() - beforeBytes) / puts / 1_000;
}

function writtenBytes(): number {
  return Number(/wchar: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))?.[1]);
}

function fill(): Promise<number> {
  return repeat(
    64,
    (index) => index < keys,
    (index) => store.put(keyOf(index), value),
  );
}

async function rateOf(callers: number, loadMs: number, call: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  const count = await repeat(callers, () => performance.now() < startMs + loadMs, call);
  return (1_000 * count) / (performance.now() - startMs);
}

async function repeat(
  callers: number,
  isWanted: (index: number) => boolean,
  call: (index: number) => Promise<unknown>,
): Promise<number> {
  let count = 0;
  const run = async (): Promise<void> => {
    while (isWanted(count)) {
      count += 1;
      await call(count - 1);
    }
  };
  await Promise.all(Array.from({ length: callers }, run));
  return count;
}

function watchPauses(): NodeJS.Timeout {
  let lastMs = performance.now();
  return setInterval(() => {
    pauseMs = Math.max(pauseMs, performance.now() - lastMs);
    lastMs = performance.now();
  }, 2);
}
