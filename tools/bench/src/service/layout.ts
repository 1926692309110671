/** Starts the processes of a layout, and takes them through the disturbances. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { ChildProgram, USES_INSTALLED } from "../harness/child-program.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { cpuUsOf, untilIdle } from "../harness/process-usage.ts";
import { HOST, runProgram, syncDisk, untilReady } from "../harness/servers.ts";
import { DISTURBANCE_NAMES, expiryPlanOf, type DisturbanceName, type Sessions } from "./disturbances.ts";
import type { InstanceFunctions, Load, Outcome } from "./instance.ts";

export const LAYOUTS = ["one-node", "follower"] as const;
export type Layout = (typeof LAYOUTS)[number];

export interface Plan {
  readonly disturbances: readonly DisturbanceName[];
  readonly rate: number;
  readonly seconds: number;
  readonly backupsTo?: string;
}

/** The data directories of a stopped layout that has sessions. */
export interface Filled extends Sessions {
  readonly path: string;
  readonly secret: string;
}

export type Cluster = Awaited<ReturnType<typeof startLayout>>;
type Instance = ChildProgram<InstanceFunctions>;

const PROGRAM = new URL("instance.ts", import.meta.url);
/** This limit should catch only a process that hangs. */
const CALL_MS_MAX = 900_000;
const NEEDING_PEERS: readonly DisturbanceName[] = ["comparison", "deploy", "quorum"];
const BACKUP_PERIOD_MS = 3_000;
export const WARM_UP_MS = 8_000;
const IDLE = { coreShare: 0.2, windowMs: 300, windowsMax: 20 };

/**
 * The undisturbed load always runs, because the ratios need it. Nodes that start on filled directories always compare
 * their replicas, and others do not.
 */
export function disturbancesIn(
  layout: Layout,
  chosen: readonly DisturbanceName[],
  isFilled = false,
): DisturbanceName[] {
  const possible = DISTURBANCE_NAMES.filter((name) => layout === "follower" || !NEEDING_PEERS.includes(name));
  return possible.filter((name) => (name === "comparison" ? isFilled : name === "none" || chosen.includes(name)));
}

export async function* measureLayout(
  project: string,
  layout: Layout,
  plan: Plan,
  filled?: Filled,
): AsyncGenerator<Outcome> {
  const backups = plan.backupsTo && { to: plan.backupsTo, everyMs: BACKUP_PERIOD_MS, keep: 2, restore: "none" };
  await using cluster = await startLayout(project, layout, { backups }, filled);
  const load = { perSecond: plan.rate, sessions: filled && { keys: filled.keys, fillMs: filled.fillMs } };
  await cluster.service.call("prepare");
  await cluster.send({ ...load, disturbance: "none", durationMs: WARM_UP_MS });
  for (const disturbance of disturbancesIn(layout, plan.disturbances, filled !== undefined)) {
    const copiesKeys = disturbance === "backup" || disturbance === "deploy";
    if (disturbance === "clear" || (copiesKeys && filled === undefined)) await cluster.service.call("fillCache");
    if (disturbance !== "comparison") await cluster.settle();
    if (disturbance === "quorum") await cluster.killPeers();
    const [outcome] = await Promise.all([
      cluster.send({ ...load, disturbance, durationMs: 1_000 * plan.seconds }),
      disturbance === "deploy" ? cluster.deploy() : undefined,
    ]);
    if (disturbance === "expiry") {
      await cluster.settle();
      const { count } = expiryPlanOf(load.sessions);
      yield { ...outcome, keyCosts: await cluster.service.call("measureKeyCosts", count, cluster.pids) };
    } else yield outcome;
  }
}

/** Opens the instances of a layout. @param shared options of `open` for all of them */
export async function startLayout(project: string, layout: Layout, shared: object, filled?: Filled) {
  await using resources = new AsyncDisposableStack();
  const { path, remove } = new TemporaryDirectory();
  resources.defer(remove);
  const dataPath = join(path, "data");
  if (filled !== undefined) {
    await runProgram(["cp", "--archive", filled.path, dataPath]);
    await syncDisk(dataPath);
  }
  const secret = filled?.secret ?? randomBytes(32).toString("hex");
  const started: Instance[] = [];
  resources.defer(async () => void (await Promise.all(started.map((instance) => instance.stop()))));
  const start = (options: object, name: string): Instance => {
    const words = [project, path, JSON.stringify({ ...options, ...shared, directory: join(dataPath, name) })];
    const instance: Instance = new ChildProgram(PROGRAM, words, { ...USES_INSTALLED, timeoutMs: CALL_MS_MAX });
    started.push(instance);
    return instance;
  };
  const [own = {}, ...ofPeers] = layout === "follower" ? await optionsOfThree(secret) : [];
  const service = start(own, "service");
  const peers = ofPeers.map((options, place) => start(options, `peer-${place}`));
  const instances = [service, ...peers];
  await Promise.all(instances.map((instance) => instance.call("open")));
  await leadAt(peers[0]);
  const pids = instances.map(({ pid }) => pid);
  const running = resources.move();
  return {
    /** The instance that sends the measured requests. */
    service,
    pids,
    secret,
    dataPath,
    servicePath: join(dataPath, "service"),
    async deploy(): Promise<void> {
      const [port] = await freePorts(1);
      await start({ ...own, listen: `${HOST}:${port}` }, "new").call("reportDeployed");
    },
    close: () => Promise.all(instances.map((instance) => instance.call("close"))),
    send: (load: Load) => service.callWithin(load.durationMs + CALL_MS_MAX, "measure", load),
    async settle(): Promise<void> {
      // An overload may have caused an election, which the measured instance may have won.
      await leadAt(peers[0]);
      await untilIdle(() => cpuUsOf(pids), IDLE);
    },
    killPeers: () => Promise.all(peers.map((peer) => peer.stop())),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

async function optionsOfThree(secret: string): Promise<object[]> {
  const peers = (await freePorts(3)).map((port) => `${HOST}:${port}`);
  return peers.map((listen) => ({ listen, peers, secret }));
}

async function leadAt(peer: Instance | undefined): Promise<void> {
  if (peer === undefined) return;
  await untilReady({ isRunning: peer.process.connected, log: "" }, () => peer.call("lead").then(() => true));
}
