/**
 * Cuts the power of all three nodes at once. Every call that changes their disks is recorded, so that the content of
 * each disk after a power cut at any instant can be built: what was synced, and a random part of the rest.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import type { AspenClient } from "@aspenjs/client";
import type { NodeId } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { searchMs, searchSeed } from "@aspenjs/seeds";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import { afterEach, describe, expect, test } from "vitest";
import { eventually } from "../src/bounded-wait.ts";
import { logLines } from "../src/node-log.ts";
import { DiskModel, writeImage } from "../src/power-cut/disk-model.ts";
import { readDiskTrace, straceArguments } from "../src/power-cut/disk-trace.ts";
import { traceEnd } from "../src/power-cut/trace-end.ts";
import { readCounters, TimedCounters } from "../src/power-cut/timed-counters.ts";
import { TracedNode } from "../src/power-cut/traced-node.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

const NODE_IDS: readonly NodeId[] = [1, 2, 3];
/** The second run starts on the disks that the first one left. */
const RUNS_MIN = 2;
const COUNTERS = Array.from({ length: 8 }, (_, position) => `counter/${position}`);
const FIRST_START_CUTS = amount({ small: 2, large: 3 });
const KILLS = amount({ small: 2, large: 5 });
const WRITING_MS = 50;
const RENAME_MICROS = 20_000;
const LOAD_MS = 2_000;
const RECOVERY_MS_MAX = 30_000;
const PATIENCE_MS = 60_000;
const COMPARISONS_MAX = 5;
/** Small logs, so that compactions and checkpoints happen all the time. */
const FLAGS = ["--compaction-entries", "60", "--retained-entries-min", "10"];
/** More entries than the other logs retain for a node that starts late. */
const MISSED_WRITES = 200;
/** Files with shared memory, which mean nothing after a restart, and those that the tests write. */
const NOT_MODELLED = /(-shm|-lock|^node\.json)$/;

function straceProblem(): string | undefined {
  const probe = spawnSync("strace", ["-D", "-f", "--seccomp-bpf", "-o", "/dev/null", "true"], { encoding: "utf8" });
  if (probe.error !== undefined) return `strace cannot be started: ${probe.error.message}`;
  return probe.status === 0 ? undefined : `strace cannot trace: ${probe.stderr.trim()}`;
}

const problem = straceProblem();
if (problem !== undefined) console.log(`power cuts skipped: ${problem}`);

let cluster: ProcessCluster | undefined;

afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

interface RecordedRun {
  readonly disks: ReadonlyMap<NodeId, DiskModel>;
  readonly counters: TimedCounters;
  readonly formedMicros: number;
  readonly startedMicros: number;
  /** An instant at which at least one write of this run had been acknowledged. */
  readonly acknowledgedMicros: number;
  readonly endedMicros: number;
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

interface Disks {
  readonly directories: ReadonlyMap<NodeId, string>;
  readonly isFormed: boolean;
}

function directoriesIn(root: string): ReadonlyMap<NodeId, string> {
  return new Map(NODE_IDS.map((nodeId) => [nodeId, join(root, String(nodeId))]));
}

function optionsOf(of: ProcessCluster, nodeId: NodeId, dataDirectory: string): NodeProcess["options"] {
  const listen = of.nodes.get(nodeId)?.listen;
  const given = listen === undefined ? {} : { listen };
  return { nodeId, dataDirectory, secretFile: of.secretFile, flags: FLAGS, ...given };
}

/**
 * Founds the cluster if that was not acknowledged before, and counts for a while; in later runs one node starts late.
 */
async function recordRun(of: ProcessCluster, disks: Disks, traces: string): Promise<RecordedRun> {
  const startedMicros = Date.now() * 1_000;
  const traced = await Promise.all(
    [...disks.directories].map(async ([nodeId, directory]) => {
      await mkdir(directory, { recursive: true });
      return TracedNode.prepare(optionsOf(of, nodeId, directory), join(traces, `${nodeId}.trace`));
    }),
  );
  const start = async (late: TracedNode): Promise<void> => {
    of.nodes.set(late.nodeId, late.node);
    await late.start();
  };
  const punctual = disks.isFormed ? traced.slice(0, -1) : traced;
  await Promise.all(punctual.map(start));
  const client = await of.connect({ deadlineMs: RECOVERY_MS_MAX });
  if (!disks.isFormed) {
    await initAgain(
      client,
      traced.map(({ node }) => node),
    );
  }
  const formedMicros = (Date.now() + 1) * 1_000;
  const counters = new TimedCounters(client.store, COUNTERS, await readCounters(client.store));
  counters.start();
  await eventually(PATIENCE_MS, "a write is acknowledged", () => counters.acknowledgedCount > 0);
  const acknowledgedMicros = (Date.now() + 1) * 1_000;
  const { lastLogId } = await client.cluster.getMetrics();
  for (const late of traced.filter((node) => !punctual.includes(node))) {
    await eventually(PATIENCE_MS, "the log goes on without a node", () => counters.acknowledgedCount >= MISSED_WRITES);
    await of.leaderHasPurged(client, lastLogId.index + 1);
    await start(late);
    const messages = () => logLines(late.node).map(({ msg }) => msg);
    await eventually(PATIENCE_MS, "the late node installs a snapshot", () => messages().includes("installed snapshot"));
  }
  await pause(LOAD_MS);
  const endedMicros = Date.now() * 1_000;
  await counters.stop();
  await of.disconnect(client);
  const ended = await Promise.all(traced.map(async (node) => [node.nodeId, await node.end()] as const));
  return { disks: new Map(ended), counters, formedMicros, startedMicros, acknowledgedMicros, endedMicros };
}

/** Starts the nodes on the disks after the power cut, checks their data, and stops them. */
async function recover(of: ProcessCluster, disks: Disks, counted: ReadonlyMap<string, number>): Promise<void> {
  const nodes = [...disks.directories].map(([id, directory]) => new NodeProcess(optionsOf(of, id, directory)));
  for (const node of nodes) of.nodes.set(node.nodeId, node);
  await Promise.all(nodes.map((node) => node.start()));
  const client = await of.connect({ deadlineMs: RECOVERY_MS_MAX });
  if (!disks.isFormed) await initAgain(client, nodes);
  const found = await readCounters(client.store);
  for (const [key, count] of counted) {
    const value = found.get(key) ?? 0;
    expect([count, count + 1], `${key}: acknowledged ${count}, found ${value}`).toContain(value);
  }
  await client.store.write({ kind: "set", key: "after", value: new Uint8Array(1) });
  await client.store.write({ kind: "delete", key: "after" });
  await of.disconnect(client);
  try {
    await expectEqualStates(of, nodes);
  } catch (error) {
    const ended = nodes
      .filter((node) => !node.isRunning)
      .map((node) => `node ${node.nodeId}: ${node.log.slice(-2_000)}`);
    throw new Error(`the nodes cannot be compared; ended: ${ended.join("\n")}`, { cause: error });
  }
}

/** Nodes write their registry: only states that end at the same entry can be compared. */
async function expectEqualStates(of: ProcessCluster, nodes: readonly NodeProcess[]): Promise<void> {
  for (let comparison = 1; comparison <= COMPARISONS_MAX; comparison += 1) {
    await appliedAlike(of, nodes);
    // A node that stops normally may hand its leadership over, and the others would continue without it.
    await Promise.all(nodes.map((node) => node.kill()));
    const states = await Promise.all(nodes.map(({ options }) => readState(options.dataDirectory)));
    if (new Set(states.map(({ appliedIndex }) => appliedIndex)).size === 1) {
      expect(new Set(states.map(({ checksum }) => checksum)).size).toBe(1);
      return;
    }
    await Promise.all(nodes.map((node) => node.start()));
  }
  throw new Error(`the nodes ended at different entries ${COMPARISONS_MAX} times`);
}

/** The power may have been cut after the nodes had agreed on the founding, and before the client got its answer. */
async function initAgain(client: AspenClient, nodes: readonly NodeProcess[]): Promise<void> {
  try {
    await client.cluster.init(nodes.map((node) => node.record));
  } catch (error) {
    if (!AspenError.isCode(error, "already_initialized")) throw error;
  }
}

async function appliedAlike(of: ProcessCluster, nodes: readonly NodeProcess[]): Promise<void> {
  const connect = ({ address }: NodeProcess) => of.connect({ endpoint: address, deadlineMs: RECOVERY_MS_MAX });
  const clients = await Promise.all(nodes.map(connect));
  await expect
    .poll(async () => new Set(await Promise.all(clients.map(appliedIndexOf))).size, { timeout: RECOVERY_MS_MAX })
    .toBe(1);
  // A snapshot writes the state that is still in memory.
  await Promise.all(clients.map((client) => client.cluster.triggerSnapshot()));
  await Promise.all(clients.map((client) => of.disconnect(client)));
}

async function appliedIndexOf(client: AspenClient): Promise<number> {
  return (await client.cluster.getMetrics()).appliedIndex;
}

async function readState(dataDirectory: string): Promise<{ readonly appliedIndex: number; readonly checksum: string }> {
  const outcome = await openSqliteStateMachine({ directory: join(dataDirectory, "state") });
  if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  const { machine } = outcome;
  const state = { appliedIndex: machine.appliedState.lastApplied.index, checksum: await machine.checksum() };
  await machine.close();
  return state;
}

/**
 * Chooses three instants for power cuts, and returns them in order: one anywhere in the run, one within milliseconds
 * after a node has renamed a file, and one after the first acknowledged write. The first two often come while the nodes
 * are still starting, so without the third, a run might check no acknowledged write.
 */
function cutInstants({ disks, startedMicros, acknowledgedMicros, endedMicros }: RecordedRun, random: Random): number[] {
  const instantAfter = (firstMicros: number): number =>
    Math.round(firstMicros + (random.below(1_000) / 1_000) * (endedMicros - firstMicros));
  const renames = [...disks.values()].flatMap((disk) => disk.renameMicros);
  const renameMicros = renames[random.below(renames.length)];
  if (renameMicros === undefined) throw new Error("the traces of the nodes show no rename");
  return [instantAfter(startedMicros), renameMicros + random.below(RENAME_MICROS), instantAfter(acknowledgedMicros)]
    .map((instant) => Math.min(instant, endedMicros))
    .toSorted((left, right) => left - right);
}

/** The model must equal the real disk: otherwise the cuts prove nothing. */
async function expectFollowed(run: RecordedRun, disks: Disks): Promise<void> {
  for (const [nodeId, directory] of disks.directories) {
    const model = run.disks.get(nodeId);
    model?.playUntil(Number.MAX_SAFE_INTEGER);
    const real = (await DiskModel.of(directory)).live();
    expect(model?.differencesFrom(real, (name) => !NOT_MODELLED.test(name))).toEqual([]);
  }
}

/** A program with two endless writers in one file. */
const WRITER = `
  const { openSync, write, fdatasync } = require("node:fs");
  const file = openSync(process.argv[1] + "/file", "w+");
  let count = 0;
  const go = (lane) => {
    count += 1;
    const page = Buffer.alloc(4096, count & 255);
    write(file, page, 0, page.length, 4096 * ((count % 8) + 8 * lane), () => {
      if (count % 7 === 0) fdatasync(file, () => go(lane));
      else go(lane);
    });
  };
  go(0);
  go(1);
  console.log("writing");
`;

async function killedInTheMiddle(directory: string, trace: string): Promise<void> {
  const program = [process.execPath, "-e", WRITER, directory];
  const child = spawn("strace", [...straceArguments(trace), ...program], { stdio: ["ignore", "pipe", "inherit"] });
  await once(child.stdout, "data");
  await pause(WRITING_MS);
  child.kill("SIGKILL");
  await once(child, "exit");
  await traceEnd(trace, child.pid ?? 0);
}

describe.skipIf(problem !== undefined)("power cuts", () => {
  test("of all nodes at once, at any instant: every acknowledged write is there, and the replicas are equal", async () => {
    cluster = await ProcessCluster.create();
    const random = new SeededRandom(searchSeed);
    let disks: Disks = { directories: directoriesIn(join(cluster.directory, "first")), isFormed: false };
    const endsAtMs = performance.now() + searchMs;
    for (let turn = 1; turn <= RUNS_MIN || performance.now() < endsAtMs; turn += 1) {
      const run = await recordRun(cluster, disks, cluster.directory);
      let left = disks;
      let acknowledgedCount = 0;
      for (const [cut, atMicros] of cutInstants(run, random).entries()) {
        const keptPerMille = [0, 500, 950, 1_000][random.below(4)] ?? 0;
        const root = join(cluster.directory, `${turn}-${cut}`);
        left = { directories: directoriesIn(root), isFormed: disks.isFormed || atMicros >= run.formedMicros };
        for (const [nodeId, disk] of run.disks) {
          disk.playUntil(atMicros);
          await writeImage(disk.afterCut({ random, keptPerMille }), join(root, String(nodeId)));
        }
        const counted = run.counters.countedAt(atMicros);
        acknowledgedCount = [...counted.values()].reduce((sum, count) => sum + count, 0);
        console.log(
          `power cut: seed ${searchSeed} run ${turn} cut ${cut} after ${(atMicros - run.startedMicros) / 1_000_000} s, ` +
            `${acknowledgedCount} acknowledged, ${keptPerMille / 10} % of the rest kept`,
        );
        await recover(cluster, left, counted);
      }
      expect(acknowledgedCount, "writes that were acknowledged before the last cut").toBeGreaterThan(0);
      await expectFollowed(run, disks);
      disks = left;
    }
  }, 600_000);

  test("YD4: what a process leaves that was killed in the middle of its writes is what its calls allow", async () => {
    cluster = await ProcessCluster.create();
    for (let round = 0; round < KILLS; round += 1) {
      const directory = join(cluster.directory, `killed-${round}`);
      const trace = join(cluster.directory, `${round}.trace`);
      await mkdir(directory);
      const disk = await DiskModel.of(directory);
      await killedInTheMiddle(directory, trace);
      const { calls } = await readDiskTrace(trace, directory);
      disk.load(calls);
      disk.playUntil(Number.MAX_SAFE_INTEGER);
      const found = (await DiskModel.of(directory)).live();
      expect(found.size).toBe(1);
      expect(disk.differencesFrom(found, () => true)).toEqual([]);
    }
  }, 120_000);

  test("of a node at any step of its first start: it starts, as if for the first time", async () => {
    cluster = await ProcessCluster.create();
    const random = new SeededRandom(searchSeed);
    const directory = join(cluster.directory, "first");
    await mkdir(directory);
    const run = await TracedNode.prepare(optionsOf(cluster, 1, directory), join(cluster.directory, "first.trace"));
    cluster.nodes.set(1, run.node);
    await run.start();
    const disk = await run.end();
    const steps = disk.stepMicros;
    for (let cut = 0; cut < FIRST_START_CUTS; cut += 1) {
      const step = Math.floor(((cut + random.below(1_000) / 1_000) * steps.length) / FIRST_START_CUTS);
      disk.playUntil(steps[step] ?? 0);
      const root = join(cluster.directory, `first-${cut}`);
      await writeImage(disk.afterCut({ random, keptPerMille: cut % 2 === 0 ? 900 : 500 }), root);
      const node = new NodeProcess(optionsOf(cluster, 1, root));
      cluster.nodes.set(1, node);
      await node.start();
      await node.kill();
    }
  }, 300_000);
});
