/** The time, CPU time and memory that processes use. The figures of other processes come from Linux. */
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { latencyMsOf } from "./callers.ts";
import { MIB, sum } from "./statistics.ts";

const CLOCK_TICK_US = 10_000;
/** The name of the thread in which an embedded node runs. */
export const NODE_THREAD_NAME = "aspen-node";

/** User and system time of all threads of the processes. */
export function cpuUsOf(pids: readonly number[]): number {
  let ticks = 0;
  for (const pid of pids) {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks * CLOCK_TICK_US;
}

/** Returns the user and system time of this process, with a finer resolution than `cpuUsOf`. */
export function ownCpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

export function residentMibOf(pid: number): number {
  return Number(/VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1_024;
}

/** Returns the most memory that this process has used since its start. */
export function ownPeakMib(): number {
  return process.resourceUsage().maxRSS / 1_024;
}

/** Samples the memory of this process. The returned function stops that, and returns the first and the highest sample. */
export function watchOwnMemory(sampleMs: number): () => { beforeMib: number; mostMib: number } {
  const beforeMib = process.memoryUsage.rss() / MIB;
  let mostMib = beforeMib;
  const sampling = setInterval(() => (mostMib = Math.max(mostMib, process.memoryUsage.rss() / MIB)), sampleMs);
  return () => {
    clearInterval(sampling);
    return { beforeMib, mostMib };
  };
}

/** Reads the monotonic clock, which all processes of the machine share. */
export function machineMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** Processes are idle when together they use less than `coreShare` of one core during `windowMs`. */
export interface Idleness {
  readonly coreShare: number;
  readonly windowMs: number;
  /** The wait ends after this many windows, even if the processes are still busy. */
  readonly windowsMax: number;
}

/**
 * Waits until processes are idle, so that the work that one load has deferred does not slow down the next load.
 * @param readCpuUs returns the CPU time that the processes have used so far
 */
export async function untilIdle(readCpuUs: () => number, { coreShare, windowMs, windowsMax }: Idleness): Promise<void> {
  for (let window = 0; window < windowsMax; window += 1) {
    const beforeUs = readCpuUs();
    await sleep(windowMs);
    if (readCpuUs() - beforeUs < coreShare * windowMs * 1_000) return;
  }
}

export interface Cost {
  readonly seconds: number;
  /** The CPU time of all processes together. */
  readonly cpuUs: number;
}

export async function secondsOf(task: () => Promise<unknown>): Promise<number> {
  return (await latencyMsOf(task)) / 1_000;
}

/** How long the task takes, and what the processes use meanwhile. */
export async function costOf(pids: readonly number[], task: () => Promise<unknown>): Promise<Cost> {
  const beforeUs = cpuUsOf(pids);
  const seconds = await secondsOf(task);
  return { seconds, cpuUs: cpuUsOf(pids) - beforeUs };
}

export interface Usage {
  readonly elapsedMs: number;
  readonly cpuUs: number;
  /** The part of `cpuUs` that the threads of embedded nodes have used. */
  readonly nodeCpuUs: number;
  /** How often the scheduler has given a core to a thread. */
  readonly wakeUps: number;
  /** The system calls that write to files, to sockets, or to the descriptors by which threads wake each other. */
  readonly writeCalls: number;
  readonly writtenBytes: number;
}

/**
 * Returns a function that tells what the processes have used since now. Its CPU time is much finer than that of
 * `cpuUsOf`, but leaves out threads that have ended.
 */
export function watchUsage(pids: readonly number[]): () => Usage {
  const io = (name: string): number =>
    sum(pids.map((pid) => Number(new RegExp(`${name}: (\\d+)`).exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1])));
  const read = () => ({ atMs: performance.now(), threads: threadsOf(pids), calls: io("syscw"), bytes: io("wchar") });
  const before = read();
  return () => {
    const after = read();
    const grown = (name: keyof ThreadUsage): number =>
      sum([...after.threads].map(([id, thread]) => thread[name] - (before.threads.get(id)?.[name] ?? 0)));
    return {
      elapsedMs: after.atMs - before.atMs,
      cpuUs: grown("cpuUs"),
      nodeCpuUs: grown("nodeCpuUs"),
      wakeUps: grown("wakeUps"),
      writeCalls: after.calls - before.calls,
      writtenBytes: after.bytes - before.bytes,
    };
  };
}

type ThreadUsage = Pick<Usage, "cpuUs" | "nodeCpuUs" | "wakeUps">;

function threadsOf(pids: readonly number[]): Map<string, ThreadUsage> {
  const threads = new Map<string, ThreadUsage>();
  for (const pid of pids) {
    for (const id of readdirSync(`/proc/${pid}/task`)) {
      try {
        const [cpuNs, , wakeUps] = readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8").split(" ");
        const isNode = readFileSync(`/proc/${pid}/task/${id}/comm`, "utf8").trim() === NODE_THREAD_NAME;
        const cpuUs = Number(cpuNs) / 1_000;
        threads.set(id, { cpuUs, nodeCpuUs: isNode ? cpuUs : 0, wakeUps: Number(wakeUps) });
      } catch (error) {
        // Any thread but the main one may have ended since the listing.
        const { code } = error as NodeJS.ErrnoException;
        if (id === String(pid) || (code !== "ENOENT" && code !== "ESRCH")) throw error;
      }
    }
  }
  return threads;
}
