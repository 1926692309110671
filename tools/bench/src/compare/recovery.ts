/** One node gets many keys, and is backed up at once. The backup is restored and started, and a second node joins. */
import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { NodeProcess } from "@aspenjs/e2e/process-cluster";
import { EtcdCluster, type EtcdMember } from "../etcd/cluster.ts";
import { AspenCluster } from "./aspen-cluster.ts";
import { connectorOf, fill, withConnection, type Pair, type Target } from "./connections.ts";
import type { Figure } from "./rows.ts";
import { attempt, secondsOf, type Run } from "./run.ts";
import { etcdTarget } from "./system.ts";

type Step = "import" | "backup" | "restore" | "start after the restore" | "a new member has all";
type Timed = (step: Step, task: () => Promise<unknown>) => Promise<void>;

const LAST_KEY = "k/last";
const LOG_CHARACTERS_MAX = 2_000;
const POLL_MS = 50;
const WAIT_MS_MAX = 600_000;

export async function measureRecovery(run: Run): Promise<void> {
  if (!run.rows.includes("recovery")) return;
  for (const system of run.systems) {
    const timed: Timed = async (step, task) => {
      const title = `${run.sizes.keys.toLocaleString("en-US")} keys: ${step}`;
      const figure: Figure = { title, unit: "s" };
      run.record("recovery", system, figure, { value: await secondsOf(task) });
    };
    await attempt(run, "recovery", system, () => {
      return system === "aspen" ? recoverAspen(run, timed) : recoverEtcd(run, timed, system === "etcd-tls");
    });
  }
}

async function recoverAspen(run: Run, timed: Timed): Promise<void> {
  const lost = await AspenCluster.start(1, run.clientUrl);
  const restored = await AspenCluster.start(0, run.clientUrl);
  const { processes } = restored;
  const backup = join(processes.directory, "aspen.backup");
  const joinTicket = join(processes.directory, "join.ticket");
  try {
    await timed("import", () => importKeys(lost.target(), run.sizes.keys));
    await timed("backup", () => lost.run("cli", ["cluster", "backup", backup]));
    await lost.stop();
    const identity = ["--data-dir", "1", "--node-id", "1", "--secret-file", processes.secretFile];
    await timed("restore", () => restored.run("node", ["restore", backup, ...identity]));
    const record = await readFile(join(processes.directory, "1", "identity.json"), "utf8");
    processes.restoredClusterId = (JSON.parse(record) as { clusterId: string }).clusterId;
    await timed("start after the restore", async () => untilAspenHasAll(restored, await processes.startNode(1)));
    await writeFile(joinTicket, await restored.run("cli", ["cluster", "ticket", "--join"]), { mode: 0o600 });
    const flags = ["--join-ticket-file", joinTicket];
    const learner = new NodeProcess({ nodeId: 2, dataDirectory: join(processes.directory, "2"), flags });
    processes.nodes.set(2, learner);
    await timed("a new member has all", async () => {
      await learner.start();
      await untilAspenHasAll(restored, learner);
    });
  } finally {
    await Promise.all([lost.stop(), restored.stop()]);
  }
}

async function recoverEtcd(run: Run, timed: Timed, hasTls: boolean): Promise<void> {
  const cluster = await EtcdCluster.start({ hasTls, memberCount: 1 });
  try {
    const first = await cluster.leader();
    await timed("import", () => importKeys(etcdTarget(cluster, first), run.sizes.keys));
    await timed("backup", () => cluster.backUp(first));
    await cluster.killAll();
    const restoring = cluster.restore();
    await timed("restore", () => restoring);
    const start = await restoring;
    await timed("start after the restore", () => untilEtcdHasAll(cluster, start(), undefined));
    const startLearner = await cluster.addLearner();
    // A learner of etcd refuses linearizable reads.
    await timed("a new member has all", () => untilEtcdHasAll(cluster, startLearner(), "local"));
  } finally {
    cluster.stop();
  }
}

/** Random keys, and values of 256 random hexadecimal digits. */
async function importKeys(target: Target, count: number): Promise<void> {
  let digits = "";
  const pairAt = (position: number): Pair => {
    const start = (position % 1_000) * 272;
    if (start === 0) digits = randomBytes(136_000).toString("hex");
    const key = position === count - 1 ? LAST_KEY : `k/${digits.slice(start, start + 16)}`;
    return { key, value: Buffer.from(digits.slice(start + 16, start + 272), "latin1") };
  };
  await fill(target, count, pairAt);
}

/** The node answers from its own state, once that has everything committed. */
async function untilAspenHasAll(cluster: AspenCluster, node: NodeProcess): Promise<void> {
  const connect = await connectorOf(cluster.target(node.address));
  const isRunning = (): boolean => node.isRunning;
  await until(node, isRunning, () => withConnection(connect, (connection) => connection.has(LAST_KEY)));
}

function untilEtcdHasAll(cluster: EtcdCluster, member: EtcdMember, consistency: "local" | undefined): Promise<void> {
  const isRunning = (): boolean => member.process.exitCode === null && member.process.signalCode === null;
  return until(member, isRunning, async () => {
    const client = cluster.connect(member);
    return (await client.get(LAST_KEY, consistency).finally(() => client.close())) !== undefined;
  });
}

async function until(
  node: { readonly log: string },
  isRunning: () => boolean,
  isReady: () => Promise<boolean>,
): Promise<void> {
  let lastError: unknown = "the last key is missing";
  for (const endMs = performance.now() + WAIT_MS_MAX; performance.now() < endMs; await sleep(POLL_MS)) {
    if (!isRunning()) throw new Error(`a node has ended while it started:\n${node.log.slice(-LOG_CHARACTERS_MAX)}`);
    try {
      if (await isReady()) return;
    } catch (error) {
      lastError = error;
    }
  }
  throw new Error(`a node is not ready after ${WAIT_MS_MAX / 1_000} s: ${String(lastError)}`);
}
