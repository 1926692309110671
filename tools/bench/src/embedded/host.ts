/** The measured program. `bundleInto` builds it, so each import adds to its memory. */
import { hash, randomBytes, randomInt } from "node:crypto";
import { readFileSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { callFor, callTimes, repeat } from "../harness/callers.ts";
import { openLoneNode, openLoneRedis } from "../harness/lone-store.ts";
import { ownCpuUs, ownPeakMib } from "../harness/process-usage.ts";

export interface HostTask {
  readonly step: keyof typeof STEPS;
  /** A data directory, or the port of Redis. */
  readonly target: string | number;
  readonly keys: number;
  readonly durationMs: number;
}

export type Figures = Record<string, number>;

const STEPS = { start: async () => {}, requests, growth };
const { step, target, keys, durationMs } = JSON.parse(process.argv[2] ?? "") as HostTask;
const figures: Figures = {};
const keyOf = (index: number): string => `user/${hash("md5", String(index)).slice(0, 16)}`;
const value = randomBytes(128).toString("hex");

let pauseMs = 0;
let pauses = watchPauses();
const store = await (typeof target === "string"
  ? openLoneNode({ directory: target }, value)
  : openLoneRedis(target, value));
await store.put("first");
figures["start"] = performance.now();
await STEPS[step]();
writeSync(1, JSON.stringify({ ...figures, pause: pauseMs, peak: ownPeakMib() }));
process.kill(process.pid, "SIGKILL");

async function requests(): Promise<void> {
  clearInterval(pauses);
  // The pause lets startup work finish: V8 collects garbage after 8 or 16 s, and the first flush comes within 10 s.
  await sleep(10 * durationMs);
  const beforeUs = ownCpuUs();
  await sleep(2.5 * durationMs);
  figures["restPercent"] = (ownCpuUs() - beforeUs) / (2.5 * durationMs) / 10;
  figures["restMemory"] = process.memoryUsage.rss() / 2 ** 20;
  const names = repeat(keys, keyOf);
  const anyKey = (): string => names[randomInt(keys)] as string;
  pauses = watchPauses();
  await fill();
  const calls = {
    puts: () => store.put(anyKey()),
    gets: () => store.get(anyKey()),
    "puts with a time to live": () => store.ttl(anyKey()),
  };
  for (const [name, call] of Object.entries(calls)) {
    for (const callers of [1, 64]) {
      await callFor(callers, durationMs / 2, call);
      figures[`${name} ${callers}`] = (await callFor(callers, durationMs, call)).perSecond;
    }
  }
}

async function growth(): Promise<void> {
  await fill();
  const beforeBytes = writtenBytes();
  const { count, perSecond } = await callFor(64, 6 * durationMs, () => store.put(keyOf(randomInt(keys))));
  figures["overwrites"] = perSecond;
  figures["writtenKb"] = (writtenBytes() - beforeBytes) / count / 1_000;
}

function writtenBytes(): number {
  return Number(/wchar: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))?.[1]);
}

function fill(): Promise<void> {
  return callTimes(64, keys, (index) => store.put(keyOf(index)));
}

function watchPauses(): NodeJS.Timeout {
  let lastMs = performance.now();
  return setInterval(() => {
    pauseMs = Math.max(pauseMs, performance.now() - lastMs);
    lastMs = performance.now();
  }, 2);
}
