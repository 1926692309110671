/** Starts three instances of a service, on Aspen or on Redis. All processes end with this one. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { freePorts } from "../../../workspace/free-ports.ts";
import { ChildWorker } from "../child-worker.ts";
import { cleanUpOnExit, TemporaryDirectory } from "../clean-up.ts";
import { startRedisServer } from "../redis-server.ts";
import { HOST, untilReady } from "../servers.ts";
import type { Order, Orders, Target } from "./instance.ts";

export interface Instance {
  readonly pid: number;
  stop(): Promise<void>;
  ask<Name extends keyof Orders>(name: Name, ...parts: Parameters<Orders[Name]>): ReturnType<Orders[Name]>;
}

/** On Redis, the three instances are equal clients of the primary. */
export interface Service {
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

/** This limit should catch only a process that hangs. */
const ORDER_MS_MAX = 180_000;

export function createRoute(delayMs: number | undefined): Route {
  if (delayMs === undefined) return async (port) => port;
  const proxy = startWorker<{ port: number }, number>(new URL("delay-proxy.ts", import.meta.url), String(delayMs));
  return (port) => proxy.ask({ port }, ORDER_MS_MAX);
}

export async function startOnAspen(project: string, route: Route): Promise<Service> {
  const { path } = new TemporaryDirectory();
  const ports = await freePorts(3);
  const peers: string[] = [];
  for (const port of ports) peers.push(`${HOST}:${await route(port)}`);
  const shared = { peers, secret: randomBytes(32).toString("hex"), callDeadlineMs: 60_000 };
  return startService([], (place) => {
    const own = { directory: join(path, String(place)), listen: `${HOST}:${ports[place]}`, announce: peers[place] };
    return { kind: "aspen", project, options: { ...shared, ...own } };
  });
}

export async function startOnRedis(route: Route): Promise<Service> {
  const primary = await startRedisServer(["--save", "", "--repl-diskless-sync-delay", "0"]);
  const port = await route(primary.port);
  const replica = await startRedisServer(["--save", "", "--replicaof", HOST, String(port)]);
  return startService([primary.pid, replica.pid], () => ({ kind: "redis", port }));
}

async function startService(serverPids: readonly number[], targetOf: (place: number) => Target): Promise<Service> {
  const start = (place: number): Promise<Instance> => startInstance(targetOf(place));
  const [leader, follower, sender] = await Promise.all([start(0), start(1), start(2)]);
  await untilReady({ isRunning: true, log: "" }, () => leader.ask("lead").then(() => true));
  const stop = () => Promise.all([leader.stop(), follower.stop(), sender.stop()]);
  return { leader, follower, sender, stop, pids: [...serverPids, leader.pid, follower.pid, sender.pid] };
}

async function startInstance(target: Target): Promise<Instance> {
  const worker = startWorker<Order, unknown>(new URL("instance.ts", import.meta.url), JSON.stringify(target));
  const ask = (...order: Order): Promise<unknown> => worker.ask(order, ORDER_MS_MAX);
  await ask("ready");
  return { pid: Number(worker.process.pid), stop: () => worker.stop(), ask: ask as Instance["ask"] };
}

function startWorker<Asked extends object, Answer>(script: URL, word: string): ChildWorker<Asked, Answer> {
  // The child inherits no flags, because the source condition would make it look for TypeScript sources.
  const worker = new ChildWorker<Asked, Answer>(script, [word], { execArgv: [] });
  cleanUpOnExit(() => worker.process.kill("SIGKILL"));
  return worker;
}
