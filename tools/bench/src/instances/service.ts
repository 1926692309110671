/** Starts three instances of a service, on Aspen, the floor or Redis. All processes end with this one. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { freePort, freePorts } from "../../../support/helpers/free-ports.ts";
import { ChildProgram, USES_INSTALLED } from "../harness/child-program.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { startRedisServer } from "../harness/redis-server.ts";
import { HOST, untilReady } from "../harness/servers.ts";
import type { DelayProxy } from "./delay-proxy.ts";
import type { InstanceFunctions, Target } from "./instance.ts";

export type Instance = ChildProgram<InstanceFunctions>;

/** On Redis, the three instances are equal clients of the primary. */
export interface Service {
  readonly kind: "aspen" | "floor" | "redis-always" | "redis-everysec";
  readonly leader: Instance;
  readonly follower: Instance;
  /** The other follower, which publishes the messages, adds the jobs and releases the locks. */
  readonly sender: Instance;
  /** The processes of the instances and of their servers. */
  readonly pids: readonly number[];
  /** Ends the three instances. */
  readonly stop: () => Promise<unknown>;
}

/** Returns the port through which other processes reach the given one. */
type Route = (port: number) => Promise<number>;

const OPTIONS = { ...USES_INSTALLED, timeoutMs: 180_000 };

export function createRoute(delayMs: number | undefined): Route {
  if (delayMs === undefined) return async (port) => port;
  const proxy = new ChildProgram<DelayProxy>(new URL("delay-proxy.ts", import.meta.url), [String(delayMs)], OPTIONS);
  // The proxy takes one call at a time.
  let last = Promise.resolve(0);
  return (port) => (last = last.then(() => proxy.call("route", port)));
}

export async function startOnAspen(project: string, route: Route): Promise<Service> {
  const { path } = new TemporaryDirectory();
  const ports = await freePorts(3);
  const peers: string[] = [];
  for (const port of ports) peers.push(`${HOST}:${await route(port)}`);
  const shared = { peers, secret: randomBytes(32).toString("hex"), callDeadlineMs: 60_000 };
  return startService("aspen", [], (place) => {
    const own = { directory: join(path, String(place)), listen: `${HOST}:${ports[place]}`, announce: peers[place] };
    return startInstance({ kind: "aspen", project, options: { ...shared, ...own } });
  });
}

export async function startOnFloor(route: Route): Promise<Service> {
  const { path } = new TemporaryDirectory();
  const secret = randomBytes(32).toString("hex");
  const start = (place: number, port: number): Promise<Instance> =>
    startInstance({
      kind: "floor",
      options: { isLeader: place === 0, port, logFile: join(path, String(place)), secret },
    });
  const port = await freePort();
  // The leader starts first, because a follower dials only once.
  const leader = await start(0, port);
  const routed = await route(port);
  return startService("floor", [], async (place) => (place === 0 ? leader : start(place, routed)));
}

export async function startOnRedis(route: Route, appendfsync: "always" | "everysec"): Promise<Service> {
  const flags = ["--save", "", "--appendfsync", appendfsync];
  const primary = await startRedisServer([...flags, "--repl-diskless-sync-delay", "0"]);
  const port = await route(primary.port);
  const replica = await startRedisServer([...flags, "--replicaof", HOST, String(port)]);
  return startService(`redis-${appendfsync}`, [primary.pid, replica.pid], () => startInstance({ kind: "redis", port }));
}

async function startService(
  kind: Service["kind"],
  serverPids: readonly number[],
  start: (place: number) => Promise<Instance>,
): Promise<Service> {
  const [leader, follower, sender] = await Promise.all([start(0), start(1), start(2)]);
  await untilReady({ isRunning: true, log: "" }, () => leader.call("lead").then(() => true));
  const stop = () => Promise.all([leader.stop(), follower.stop(), sender.stop()]);
  return { kind, leader, follower, sender, stop, pids: [...serverPids, leader.pid, follower.pid, sender.pid] };
}

async function startInstance(target: Target): Promise<Instance> {
  const instance: Instance = new ChildProgram(
    new URL("instance.ts", import.meta.url),
    [JSON.stringify(target)],
    OPTIONS,
  );
  await instance.call("ready");
  return instance;
}
