/** Starts the processes of a layout, and takes them through the disturbances. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { ChildProgram } from "../harness/child-program.ts";
import { cleanUpOnExit, TemporaryDirectory } from "../harness/clean-up.ts";
import { costOf } from "../harness/process-usage.ts";
import { HOST, untilReady } from "../harness/servers.ts";
import { DISTURBANCE_NAMES, type DisturbanceName, type Sessions } from "./disturbances.ts";
import type { Flood, Reading } from "./flood.ts";
import type { Answer, Load, Order, Outcome } from "./instance.ts";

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
type Instance = ChildProgram<Order, Answer>;

/** This limit should catch only a process that hangs. */
const ORDER_MS_MAX = 900_000;
const NEEDING_PEERS: readonly DisturbanceName[] = ["comparison", "deploy", "quorum"];
const BACKUP_PERIOD_MS = 3_000;
export const WARM_UP_MS = 8_000;
/** The processes are at rest when together they use less than a fifth of a core for this long. */
const REST_MS = 300;
const REST_CHECKS_MAX = 20;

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
  await cluster.prepare();
  await cluster.send({ ...load, disturbance: "none", durationMs: WARM_UP_MS });
  for (const disturbance of disturbancesIn(layout, plan.disturbances, filled !== undefined)) {
    const copiesKeys = disturbance === "backup" || disturbance === "deploy";
    if (disturbance === "clear" || (copiesKeys && filled === undefined)) await cluster.fill();
    if (disturbance !== "comparison") await cluster.settle();
    if (disturbance === "quorum") await cluster.killPeers();
    const [outcome] = await Promise.all([
      cluster.send({ ...load, disturbance, durationMs: 1_000 * plan.seconds }),
      disturbance === "deploy" ? cluster.deploy() : undefined,
    ]);
    yield outcome;
  }
}

/** Opens the instances of a layout. @param shared options of `open` for all of them */
export async function startLayout(project: string, layout: Layout, shared: object, filled?: Filled) {
  await using resources = new AsyncDisposableStack();
  const { path, remove } = new TemporaryDirectory();
  resources.defer(remove);
  const dataPath = join(path, "data");
  if (filled !== undefined) copyDurably(filled.path, dataPath);
  const secret = filled?.secret ?? randomBytes(32).toString("hex");
  const started: Instance[] = [];
  resources.defer(async () => void (await Promise.all(started.map((instance) => instance.stop()))));
  const start = (options: object, name: string): Instance => {
    const instance = startInstance(project, path, { ...options, ...shared, directory: join(dataPath, name) });
    started.push(instance);
    return instance;
  };
  const [own = {}, ...ofPeers] = layout === "follower" ? await optionsOfThree(secret) : [];
  const service = start(own, "service");
  const peers = ofPeers.map((options, place) => start(options, `peer-${place}`));
  const instances = [service, ...peers];
  await Promise.all(instances.map((instance) => instance.ask("open", ORDER_MS_MAX)));
  await leadAt(peers[0]);
  const pids = instances.map((instance) => Number(instance.process.pid));
  const running = resources.move();
  return {
    pids,
    secret,
    dataPath,
    servicePath: join(dataPath, "service"),
    prepare: () => service.ask("prepare", ORDER_MS_MAX),
    fill: () => service.ask("fill", ORDER_MS_MAX),
    fillSessions: (sessionCount: number) => service.ask({ sessionCount }, ORDER_MS_MAX),
    flood: (flood: Flood) => service.ask({ flood }, ORDER_MS_MAX),
    gauge: () => service.ask("gauge", ORDER_MS_MAX) as Promise<Reading>,
    async deploy(): Promise<void> {
      const [port] = await freePorts(1);
      await start({ ...own, listen: `${HOST}:${port}` }, "new").ask("deployed", ORDER_MS_MAX);
    },
    close: () => Promise.all(instances.map((instance) => instance.ask("close", ORDER_MS_MAX))),
    send: (load: Load) => service.ask(load, load.durationMs + ORDER_MS_MAX) as Promise<Outcome>,
    async settle(): Promise<void> {
      // An overload may have caused an election, which the measured instance may have won.
      await leadAt(peers[0]);
      await untilAtRest(pids);
    },
    killPeers: () => Promise.all(peers.map((peer) => peer.stop())),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

/** The copy is synced, because the system would otherwise write it to the disk during the measurement. */
function copyDurably(source: string, target: string): void {
  execFileSync("cp", ["--archive", source, target]);
  execFileSync("sync", ["--file-system", target]);
}

async function optionsOfThree(secret: string): Promise<object[]> {
  const peers = (await freePorts(3)).map((port) => `${HOST}:${port}`);
  return peers.map((listen) => ({ listen, peers, secret }));
}

function startInstance(project: string, scratchDirectory: string, options: object): Instance {
  const words = [project, scratchDirectory, JSON.stringify(options)];
  // The child inherits no flags, because the source condition would make it look for TypeScript sources.
  const instance: Instance = new ChildProgram(new URL("instance.ts", import.meta.url), words, { execArgv: [] });
  cleanUpOnExit(() => instance.process.kill("SIGKILL"));
  return instance;
}

async function leadAt(peer: Instance | undefined): Promise<void> {
  if (peer === undefined) return;
  await untilReady({ isRunning: peer.process.connected, log: "" }, () =>
    peer.ask("lead", ORDER_MS_MAX).then(() => true),
  );
}

/** Work that one load has left behind must not count against the next. */
async function untilAtRest(pids: readonly number[]): Promise<void> {
  for (let check = 0; check < REST_CHECKS_MAX; check += 1) {
    if ((await costOf(pids, () => sleep(REST_MS))).cpuUs < 200 * REST_MS) return;
  }
}
