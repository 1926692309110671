/** The sending or the receiving process of `copy.bench.ts`. Its arguments are `MODULE DIRECTORY FILE [ADDRESS]`. */
import { monitorEventLoopDelay } from "node:perf_hooks";
import { offer } from "../../src/harness/child-program.ts";
import { ownCpuUs, watchOwnMemory } from "../../src/harness/process-usage.ts";
import { quantile } from "../../src/harness/statistics.ts";

interface CopySystem {
  /** Adds the file and waits for the other side. Returns what that side needs to know. */
  serve(directory: string, file: string): Promise<string>;
  /** Returns a function that copies the content, and resolves when it is durable. */
  fetch(directory: string, address: string, target: string): Promise<() => Promise<readonly number[] | undefined>>;
}

/** The resources that the sender or the receiver has used since its measurement began. */
export interface SideFigures {
  readonly cpuSeconds: number;
  readonly grownMiB: number;
  readonly delayP99Ms: number;
  /** The p99 of this thread's CPU time between two timer ticks. Unlike the delay, it leaves out other processes. */
  readonly busyP99Ms: number;
}

export type CopyNode = typeof functions;

const TICK_MS = 2;

function threadMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/** Begins to measure this process. */
function watch(): () => SideFigures {
  const memory = watchOwnMemory(50);
  const delay = monitorEventLoopDelay({ resolution: TICK_MS });
  delay.enable();
  const busyMs: number[] = [];
  let lastMs = threadMs();
  const ticker = setInterval(() => {
    const nowMs = threadMs();
    busyMs.push(nowMs - lastMs);
    lastMs = nowMs;
  }, TICK_MS);
  const startUs = ownCpuUs();
  return () => {
    const { beforeMib, mostMib } = memory();
    clearInterval(ticker);
    return {
      cpuSeconds: (ownCpuUs() - startUs) / 1e6,
      grownMiB: mostMib - beforeMib,
      // The histogram holds the whole time between two ticks, so the tick's interval is subtracted.
      delayP99Ms: delay.percentile(99) / 1e6 - TICK_MS,
      busyP99Ms: quantile(busyMs, 0.99),
    };
  };
}

const [module = "", directory = "", file = "", address = ""] = process.argv.slice(2);
const { serve, fetch } = (await import(module)) as CopySystem;
let figures: (() => SideFigures) | undefined;

const functions = {
  watch: () => void (figures = watch()),
  report: () => figures?.() ?? Promise.reject(new Error("no measurement has started")),
  async serve() {
    const startMs = performance.now();
    return { address: await serve(directory, file), addSeconds: (performance.now() - startMs) / 1_000 };
  },
  async fetch() {
    const copy = await fetch(directory, address, file);
    figures = watch();
    const startMs = performance.now();
    const roundTripsMs = (await copy()) ?? [];
    const seconds = (performance.now() - startMs) / 1_000;
    return { ...figures(), seconds, ...(roundTripsMs.length > 0 && { heartbeatP99Ms: quantile(roundTripsMs, 0.99) }) };
  },
};
offer(functions);
