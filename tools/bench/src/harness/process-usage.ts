/** What Linux reports about a process. */
import { readdirSync, readFileSync } from "node:fs";
import { sum } from "./statistics.ts";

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

export interface Cost {
  readonly seconds: number;
  /** The CPU time of all processes together. */
  readonly cpuUs: number;
}

export async function secondsOf(task: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await task();
  return (performance.now() - startMs) / 1_000;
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
