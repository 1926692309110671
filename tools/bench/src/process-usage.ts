/** What Linux reports about a process. */
import { readFileSync } from "node:fs";

const CLOCK_TICK_US = 10_000;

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
