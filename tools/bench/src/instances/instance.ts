/** One instance of the measured service. Its argument is a `Target` as JSON. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { callFor, callTimes, inBatches } from "../harness/callers.ts";
import { offer } from "../harness/child-program.ts";
import { machineMs } from "../harness/process-usage.ts";
import { HOST } from "../harness/servers.ts";
import type { Backend, Stop } from "./backend.ts";
import type { FloorOptions } from "./floor-node.ts";
import { inspectNodeThread, type Inspect } from "./node-inspector.ts";

export type Target =
  | { readonly kind: "aspen"; readonly project: string; readonly options: object }
  | { readonly kind: "floor"; readonly options: FloorOptions }
  | { readonly kind: "redis"; readonly port: number };

export type Call = keyof typeof CALLS;
export type InstanceFunctions = typeof functions;

const VALUE = randomBytes(128).toString("hex");
const LARGE_VALUE = randomBytes(6_000).toString("hex");
const SESSION_MS = 86_400_000;

const backend = await openBackend(JSON.parse(process.argv[2] ?? "") as Target);

/** Closes the subscription or the worker, or releases the lock, whichever this instance has acquired last. */
let stop: Stop = () => {};
let inspect: Inspect | undefined;
let arrival = Promise.withResolvers<number>();

const CALLS = {
  get: (key: string) => backend.get(key),
  stale: (key: string) => backend.staleGet(key),
  mix: (key: string) => (Math.random() < 0.1 ? backend.put(key, VALUE) : backend.get(key)),
  put: (key: string) => backend.put(key, VALUE),
  large: (key: string) => backend.put(`large/${key}`, LARGE_VALUE),
};

const functions = {
  ready: async () => {},
  lead: () => backend.lead(),
  /** Makes the call once for each key. */
  sweep: (call: Call, callers: number, keys: number) => callTimes(callers, keys, (index) => CALLS[call](keyOf(index))),
  /** Starts a put for each caller at once, and waits for all of them before the next wave. */
  waves: (callers: number, waves: number) =>
    inBatches({ count: callers * waves, size: callers }, (indexes) =>
      Promise.all(indexes.map((index) => CALLS.put(keyOf(index)))),
    ),
  load: (call: Call, callers: number, keys: number, durationMs: number) =>
    callFor(callers, durationMs, () => CALLS[call](keyOf(Math.floor(Math.random() * keys)))),
  /** Makes a put at each of these times, or as soon as the previous put has completed. It returns their latencies. */
  async putAt(timesMs: readonly number[], keys: number) {
    const latenciesMs: number[] = [];
    for (const atMs of timesMs) {
      await sleep(Math.max(0, atMs - machineMs()));
      const fromMs = await startOf(() => CALLS.put(keyOf(Math.floor(Math.random() * keys))));
      latenciesMs.push(machineMs() - fromMs);
    }
    return latenciesMs;
  },
  async listen(method: "subscribe" | "work") {
    stop = await backend[method](() => arrival.resolve(machineMs()));
  },
  /** Returns when the next message or job has arrived. */
  async arrival() {
    const atMs = await arrival.promise;
    arrival = Promise.withResolvers();
    return atMs;
  },
  send: (method: "publish" | "addJob") => startOf(() => backend[method]()),
  async lock() {
    stop = await backend.lock();
    return machineMs();
  },
  stop: () => startOf(stop),
  serve,
  async inspect(method: string, parameters: object) {
    inspect ??= await inspectNodeThread();
    return inspect(method, parameters);
  },
};

offer(functions);

async function openBackend(target: Target): Promise<Backend> {
  if (target.kind === "aspen") return (await import("./aspen-backend.ts")).openAspen(target.project, target.options);
  if (target.kind === "floor") return (await import("./floor-backend.ts")).openFloor(target.options);
  return (await import("./redis-backend.ts")).openRedis(target.port);
}

function keyOf(index: number): string {
  return `key/${String(index).padStart(7, "0")}`;
}

/** Makes the call, and returns the time at which it began. */
async function startOf(call: () => unknown): Promise<number> {
  const atMs = machineMs();
  await call();
  return atMs;
}

/** Starts an Express application with sessions, and returns its port. */
async function serve(disableTouch: boolean): Promise<number> {
  const { default: express } = await import("express");
  const { default: session } = await import("express-session");
  const store = await backend.sessionStore(disableTouch);
  const server = express()
    .use(session({ store, secret: VALUE, resave: false, saveUninitialized: false, cookie: { maxAge: SESSION_MS } }))
    .post("/sign-in", (request, response) => response.json(Object.assign(request.session, { user: "ada" }).user))
    .get("/me", ({ session: data }, response) => ("user" in data ? response.json(data.user) : response.sendStatus(401)))
    .listen(0, HOST);
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}
