/** Measures recovery: one node gets many keys and is backed up, the backup is restored, and a second node joins. */
import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { NodeProcess } from "@aspenjs/e2e/process-cluster";
import { AspenCluster } from "../harness/aspen-cluster.ts";
import { EtcdCluster, type EtcdMember } from "../etcd/cluster.ts";
import { secondsOf } from "../harness/process-usage.ts";
import { untilReady } from "../harness/servers.ts";
import { aspenTarget, connectorOf, etcdTarget, fill, withConnection, type Pair, type Target } from "./connections.ts";
import type { Figure } from "./rows.ts";
import { attempt, type Run } from "./run.ts";

type Step = "import" | "backup" | "restore" | "start after the restore" | "a new member has all";
type Timed = (step: Step, task: () => Promise<unknown>) => Promise<void>;

const LAST_KEY = "k/last";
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
  await using lost = await AspenCluster.start(1, [], run.installed);
  await using restored = await AspenCluster.start(0, [], run.installed);
  const { processes } = restored;
  const backup = join(processes.directory, "aspen.backup");
  const joinTicket = join(processes.directory, "join.ticket");
  // The node answers from its own state, once that has everything committed.
  const untilHasAll = async (node: NodeProcess): Promise<void> => {
    const connect = await connectorOf({ ...aspenTarget(restored, run.clientUrl), endpoint: node.address });
    await untilReady(node, () => withConnection(connect, (connection) => connection.has(LAST_KEY)), WAIT_MS_MAX);
  };
  await timed("import", () => importKeys(aspenTarget(lost, run.clientUrl), run.sizes.keys));
  await timed("backup", () => lost.run("cli", ["cluster", "backup", backup]));
  await lost.stop();
  const identity = ["--data-dir", "1", "--node-id", "1", "--secret-file", processes.secretFile];
  await timed("restore", () => restored.run("node", ["restore", backup, ...identity]));
  const record = await readFile(join(processes.directory, "1", "identity.json"), "utf8");
  processes.restoredClusterId = (JSON.parse(record) as { clusterId: string }).clusterId;
  await timed("start after the restore", async () => untilHasAll(await processes.startNode(1)));
  await writeFile(joinTicket, await restored.run("cli", ["cluster", "ticket", "--join"]), { mode: 0o600 });
  const flags = ["--join-ticket-file", joinTicket];
  const main = run.installed && { main: run.installed.node };
  const learner = new NodeProcess({ nodeId: 2, dataDirectory: join(processes.directory, "2"), flags, ...main });
  processes.nodes.set(2, learner);
  await timed("a new member has all", async () => {
    await learner.start();
    await untilHasAll(learner);
  });
}

async function recoverEtcd(run: Run, timed: Timed, hasTls: boolean): Promise<void> {
  using cluster = await EtcdCluster.start({ hasTls, memberCount: 1 });
  const untilHasAll = (member: EtcdMember, consistency?: "local"): Promise<unknown> => {
    const read = (): Promise<Buffer | undefined> => {
      const client = cluster.connect(member);
      return client.get(LAST_KEY, consistency).finally(() => client.close());
    };
    return untilReady(cluster.servers, read, WAIT_MS_MAX);
  };
  const first = await cluster.leader();
  await timed("import", () => importKeys(etcdTarget(cluster, first), run.sizes.keys));
  await timed("backup", () => cluster.backUp(first));
  await cluster.killAll();
  const restoring = cluster.restore();
  await timed("restore", () => restoring);
  const start = await restoring;
  await timed("start after the restore", () => untilHasAll(start()));
  const startLearner = await cluster.addLearner();
  // The read is local, because a learner of etcd refuses linearizable reads.
  await timed("a new member has all", () => untilHasAll(startLearner(), "local"));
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
