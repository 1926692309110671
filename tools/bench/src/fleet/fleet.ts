/** Measures three nodes with thousands of clients: the idle cost, a write that all watch, and the leader's death. */
import { setTimeout as sleep } from "node:timers/promises";
import { AspenCluster } from "../harness/aspen-cluster.ts";
import { EtcdCluster } from "../etcd/cluster.ts";
import { costOf, machineMs, residentMibOf } from "../harness/process-usage.ts";
import { median } from "../harness/statistics.ts";
import { MEMBER_PREFIX, SHARED_PREFIX, type Target } from "./members.ts";
import type { Fault } from "./worker.ts";
import { Workers } from "./workers.ts";

export interface FleetFlags {
  readonly clients: number;
  readonly ttl: number;
  readonly concurrency: number;
  readonly seconds: number;
  readonly writes: number;
  readonly only?: "aspen" | "etcd";
}

export interface Usage {
  readonly residentMib: number;
  /** The CPU load, where 100 is one whole core. */
  readonly cpuPercent: number;
}

export interface FleetReport {
  readonly joinMs: number;
  /** The resource usage of each node while the clients are idle, with the leader first. */
  readonly atRest: readonly Usage[];
  /**
   * The time from the call of a write until the median watcher sees it, and until the last one does. Both are medians
   * over all writes.
   */
  readonly medianDelayMs: number;
  readonly lastDelayMs: number;
  readonly faults: readonly Fault[];
  readonly failover?: {
    /** The time from killing the leader until every client has written its key and received a change. */
    readonly recoveryMs: number;
    readonly elections: number;
    /** How many clients have lost their key with their lease, counted one time to live after the recovery. */
    readonly missingKeys: number;
  };
}

interface System {
  readonly target: Target;
  /** The process ids of the nodes, with the leader first. */
  readonly pids: readonly number[];
  readonly write: (value: string) => Promise<unknown>;
  readonly settle: () => Promise<void>;
}

const SHARED_KEY = `${SHARED_PREFIX}key`;
const WRITE_PAUSE_MS = 500;
const SETTLE_STEP_MS = 3_000;
const SETTLE_STEPS_MAX = 20;

export async function measureAspen(flags: FleetFlags): Promise<FleetReport> {
  await using cluster = await AspenCluster.start();
  await using workers = new Workers(flags.clients);
  const client = await cluster.connect(60_000);
  const leader = await cluster.processes.leader(client);
  const followers = cluster.nodes.filter((node) => node !== leader);
  const termOf = async (): Promise<number> => (await client.cluster.getMetrics()).term;
  const termBefore = await termOf();
  const system: System = {
    target: { system: "aspen", ticket: cluster.processes.ticket() },
    pids: [leader, ...followers].map(({ pid }) => pid),
    write: (value) => client.put(SHARED_KEY, value),
    // The benchmark waits for stable socket counts, because clients open spare connections to followers at random
    // times.
    settle: () => untilStable(async () => (await Promise.all(followers.map((node) => node.socketCount()))).join()),
  };
  const report = await measureFleet(system, workers, flags);
  const killedMs = machineMs();
  await leader.kill();
  await Promise.all([workers.register(), system.write("failover")]);
  await workers.awaitChange("failover");
  const recoveryMs = machineMs() - killedMs;
  console.error(`all work again after ${Math.round(recoveryMs)} ms`);
  await sleep(flags.ttl * 1_000);
  let missingKeys = flags.clients;
  for await (const _entry of client.scanAll({ range: { kind: "prefix", prefix: MEMBER_PREFIX } })) missingKeys -= 1;
  const failover = { recoveryMs, elections: (await termOf()) - termBefore, missingKeys };
  return { ...report, faults: await workers.faults(), failover };
}

/** Measures etcd without TLS. All clients connect to the leader, as those of Aspen do. */
export async function measureEtcd(flags: FleetFlags): Promise<FleetReport> {
  using cluster = await EtcdCluster.start();
  const leader = await cluster.leader();
  const client = cluster.connect(leader);
  await using workers = new Workers(flags.clients);
  const system: System = {
    target: { system: "etcd", port: leader.clientPort },
    pids: [leader, ...cluster.members.filter((member) => member !== leader)].map(({ process }) => process.pid ?? 0),
    write: (value) => client.put({ key: SHARED_KEY, value: Buffer.from(value) }),
    settle: () => sleep(SETTLE_STEP_MS),
  };
  return await measureFleet(system, workers, flags).finally(() => client.close());
}

async function measureFleet(system: System, workers: Workers, flags: FleetFlags): Promise<FleetReport> {
  const startMs = machineMs();
  await workers.join(system.target, flags.ttl, flags.concurrency);
  const joinMs = machineMs() - startMs;
  console.error(`${system.target.system}: all clients have joined after ${Math.round(joinMs)} ms`);
  await system.settle();
  const atRest = await Promise.all(system.pids.map((pid) => usageOf(pid, flags.seconds * 1_000)));
  console.error(`at rest: ${JSON.stringify(atRest)}`);
  const delays: (readonly number[])[] = [];
  for (let write = 0; write < flags.writes; write += 1) {
    const calledMs = machineMs();
    await system.write(String(write));
    const delaysMs = (await workers.awaitChange(String(write))).map((arrivalMs) => arrivalMs - calledMs);
    delays.push(delaysMs);
    await sleep(WRITE_PAUSE_MS);
  }
  const lastDelaysMs = delays.map((delaysMs) => Math.round(Math.max(...delaysMs)));
  const faults = await workers.faults();
  console.error(`ms to the last watcher: ${lastDelaysMs.join(", ")}; faults so far: ${faults.length}`);
  return { joinMs, atRest, medianDelayMs: median(delays.map(median)), lastDelayMs: median(lastDelaysMs), faults };
}

async function untilStable(read: () => Promise<string>): Promise<void> {
  let before = await read();
  for (let step = 0; step < SETTLE_STEPS_MAX; step += 1) {
    await sleep(SETTLE_STEP_MS);
    const after = await read();
    if (after === before) return;
    before = after;
  }
}

async function usageOf(pid: number, durationMs: number): Promise<Usage> {
  const cpuMs = (await costOf([pid], () => sleep(durationMs))).cpuUs / 1_000;
  return { residentMib: Math.round(residentMibOf(pid)), cpuPercent: Math.round((100 * cpuMs) / durationMs) };
}
