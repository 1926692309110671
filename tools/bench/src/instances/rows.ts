/** The rows of the comparison of three instances, and how each is measured. */
import { setTimeout as sleep } from "node:timers/promises";
import { repeat } from "../harness/callers.ts";
import { machineMs, untilIdle, watchUsage } from "../harness/process-usage.ts";
import { latencyOf, median } from "../harness/statistics.ts";
import { inTurns } from "../harness/turns.ts";
import type { Call } from "./instance.ts";
import type { Service } from "./service.ts";
import { signIn } from "./visitors.ts";

export interface Plan {
  readonly rows: readonly string[];
  readonly rounds: number;
  readonly turnMs: number;
  readonly keys: number;
  readonly users: number;
  readonly pacedPuts: number;
}

interface Row {
  readonly title: string;
  /** One figure for each service. */
  readonly figures: readonly (number | undefined)[];
}

type Measure = (services: readonly Service[], plan: Plan) => Promise<Row[]>;
/** Returns the samples of one turn, by the title of their row. */
type Turn = (service: Service, plan: Plan) => Promise<Record<string, number | readonly number[]>>;
type WarmUp = (services: readonly Service[], take: (service: Service) => Promise<unknown>) => Promise<void>;

/** A turn takes one sample of a delay for each such part of its duration. */
const SAMPLE_MS = 100;
/** The pauses between samples vary by the interval of heartbeats, so that samples do not fall in step with them. */
const PAUSE_SPREAD_MS = 100;
const PAUSE_MS_MIN = 20;
/** The time that a caller needs to enter a lock's wait queue. */
const ENQUEUE_MS = 80;
const IDLE = { coreShare: 0.1, windowMs: 50, windowsMax: 100 };
/** This outlasts the 10 s for which a node may put off a flush. */
const FLUSH_MS = 12_000;
const IDLE_WINDOW_MS = 2_000;
/** The odd half keeps the puts from falling in step with heartbeats. */
const PACED_INTERVAL_MS = 50.5;
const LARGE_CALLERS = 32;
const LARGE_KEYS_MAX = 1_000;

/** Redis's setting `appendfsync` only matters in rows that write, and the floor can only put. */
const READERS: readonly Service["kind"][] = ["aspen", "redis-always"];
const WRITERS: typeof READERS = [...READERS, "redis-everysec"];
const ALL: typeof READERS = [...WRITERS, "floor"];

/**
 * The groups of rows, in the order of their measurement. The rates come first, because they warm the code up. Their
 * flushes are over before `paced` begins.
 */
export const GROUPS = {
  get: { kinds: READERS, measure: alternate(warmUp(2), rate("gets", "get", 64), rateAndCosts("get")) },
  stale: { kinds: READERS, measure: alternate(warmUp(1), rate("`stale` gets", "stale", 1)) },
  mix: { kinds: WRITERS, measure: alternate(warmUp(2), rate("calls with 90 % gets and 10 % puts", "mix", 64)) },
  put: { kinds: ALL, measure: alternate(warmUp(4), rate("puts", "put", 64), rateAndCosts("put")) },
  message: {
    kinds: READERS,
    measure: alternate(
      warmUpTogether,
      delivery("ms until a message arrives", "follower", "subscribe"),
      delivery("ms until a message arrives at the leader", "leader", "subscribe"),
    ),
  },
  job: { kinds: WRITERS, measure: alternate(warmUpTogether, delivery("ms until a job starts", "follower", "work")) },
  lock: { kinds: WRITERS, measure: alternate(warmUpTogether, handOver) },
  paced: { kinds: ALL, measure: paced },
  express: { kinds: WRITERS, measure: express },
  large: { kinds: READERS, measure: large },
  idle: { kinds: READERS, measure: idle },
} satisfies Record<string, { kinds: typeof READERS; measure: Measure }>;

export async function fill(service: Service, { keys }: Plan): Promise<void> {
  await service.follower.call("sweep", "put", 256, keys);
  if (service.kind !== "floor") await service.follower.call("sweep", "get", 256, keys);
  await settle(service);
}

/** Gives each kind of turn to the services in rounds. A figure is the median of the samples of all rounds. */
function alternate(prepare: WarmUp, ...turns: readonly Turn[]): Measure {
  return async (services, plan) => {
    const rows: Row[] = [];
    for (const turn of turns) {
      await prepare(services, (service) => turn(service, plan));
      await Promise.all(services.map(settle));
      const taken = await inTurns(services, plan.rounds, async (service) => {
        await service.leader.call("lead");
        const samples = await turn(service, plan);
        await settle(service);
        return samples;
      });
      for (const title of Object.keys(taken[0]?.[0] ?? {})) {
        const samples = taken.map((rounds) => rounds.flatMap((round) => round[title] ?? []));
        rows.push({ title, figures: samples.map((each) => (each.length === 0 ? undefined : median(each))) });
      }
    }
    return rows;
  };
}

/** Redis gets only one of the turns, because its server has no code that must be compiled first. */
function warmUp(turns: number): WarmUp {
  return async (services, take) => {
    for (const service of services) await inTurns([service], service.kind.startsWith("redis") ? 1 : turns, take);
  };
}

/** A turn that samples delays mostly waits, so the services can warm up at the same time. */
async function warmUpTogether(...[services, take]: Parameters<WarmUp>): Promise<void> {
  await Promise.all(services.map((service) => inTurns([service], 2, take)));
}

function rateTitle(name: string, callers: number): string {
  return `${name} a second, ${callers} ${callers === 1 ? "caller" : "callers"}`;
}

function rate(name: string, call: Call, callers: number): Turn {
  return async ({ follower }, { keys, turnMs }) => ({
    [rateTitle(name, callers)]: (await follower.call("load", call, callers, keys, turnMs)).perSecond,
  });
}

function rateAndCosts(call: "get" | "put"): Turn {
  return async ({ follower, pids }, { keys, turnMs }) => {
    const used = watchUsage(pids);
    const load = await follower.call("load", call, 1, keys, turnMs);
    const { cpuUs, nodeCpuUs, wakeUps, writeCalls } = used();
    return {
      [rateTitle(`${call}s`, 1)]: load.perSecond,
      [`one ${call}: CPU µs`]: cpuUs / load.count,
      [`one ${call}: CPU µs of the nodes' threads`]: nodeCpuUs === 0 ? [] : nodeCpuUs / load.count,
      [`one ${call}: wake-ups`]: wakeUps / load.count,
      [`one ${call}: \`write\` calls`]: writeCalls / load.count,
    };
  };
}

function delivery(title: string, place: "leader" | "follower", method: "subscribe" | "work"): Turn {
  return async ({ [place]: receiver, sender }, plan) => {
    await receiver.call("listen", method);
    const delaysMs = await sampleDelays(plan, async () => {
      const sent = pause().then(() => sender.call("send", method === "work" ? "addJob" : "publish"));
      return Promise.all([sent, receiver.call("arrival")]);
    });
    await receiver.call("stop");
    return { [title]: delaysMs };
  };
}

async function handOver({ follower, sender }: Service, plan: Plan): ReturnType<Turn> {
  const delaysMs = await sampleDelays(plan, async () => {
    await sender.call("lock");
    const released = pause(ENQUEUE_MS).then(() => sender.call("stop"));
    const timesMs = await Promise.all([released, follower.call("lock")]);
    await follower.call("stop");
    return timesMs;
  });
  return { "ms until a lock passes on": delaysMs };
}

async function sampleDelays({ turnMs }: Plan, sample: () => Promise<[number, number]>): Promise<number[]> {
  const delaysMs: number[] = [];
  while (delaysMs.length < turnMs / SAMPLE_MS) {
    const [fromMs, toMs] = await sample();
    delaysMs.push(toMs - fromMs);
  }
  return delaysMs;
}

function pause(shortestMs = PAUSE_MS_MIN): Promise<void> {
  return sleep(shortestMs + Math.random() * PAUSE_SPREAD_MS);
}

/** All services get their puts during the same seconds. Each has its own part of the interval, so that they take turns. */
async function paced(services: readonly Service[], { keys, pacedPuts }: Plan): Promise<Row[]> {
  for (const { leader } of services) await leader.call("lead");
  const startMs = machineMs() + PACED_INTERVAL_MS;
  const results = await Promise.all(
    services.map(async ({ follower, pids }, place) => {
      const timesMs = repeat(pacedPuts, (put) => startMs + (put + place / services.length) * PACED_INTERVAL_MS);
      const used = watchUsage(pids);
      const latency = latencyOf(await follower.call("putAt", timesMs, keys));
      return { ...latency, cpuMs: used().cpuUs / pacedPuts / 1_000 };
    }),
  );
  return [
    { title: "20 puts a second: CPU ms for each", figures: results.map(({ cpuMs }) => cpuMs) },
    { title: "20 puts a second: p50 ms", figures: results.map(({ p50Ms }) => p50Ms) },
    { title: "20 puts a second: p99 ms", figures: results.map(({ p99Ms }) => p99Ms) },
  ];
}

async function express(services: readonly Service[], plan: Plan): Promise<Row[]> {
  const sites = await Promise.all(
    services.map(async ({ follower }) => {
      const ports = {
        sessions: await follower.call("serve", false),
        "`disableTouch`": await follower.call("serve", true),
      };
      return { ports, visit: await signIn(ports.sessions, plan.users) };
    }),
  );
  const turns = (["sessions", "`disableTouch`"] as const).flatMap((variant) =>
    [64, 1].map((callers): Turn => async (service) => {
      const site = sites[services.indexOf(service)];
      const perSecond = await site?.visit(site.ports[variant], callers, plan.turnMs);
      return { [rateTitle(`Express with ${variant}: requests`, callers)]: perSecond ?? [] };
    }),
  );
  return alternate(warmUp(1), ...turns)(services, plan);
}

/** Counts from one flush to another, because a node writes much of a value long after it has acknowledged the put. */
async function large(services: readonly Service[], plan: Plan): Promise<Row[]> {
  const keys = Math.min(plan.keys, LARGE_KEYS_MAX);
  const write = async (rounds: number): Promise<void> => {
    await inTurns(services, rounds, ({ follower }) => follower.call("sweep", "large", LARGE_CALLERS, keys));
    await sleep(FLUSH_MS);
  };
  await write(1);
  const watches = services.map(({ pids }) => watchUsage(pids));
  await write(plan.rounds);
  const figures = watches.map((used) => used().writtenBytes / (plan.rounds * keys) / 1_000);
  return [{ title: "KB written for a put of 12 KB", figures }];
}

/** Watches all services at once. The median leaves out the last flushes and garbage collections after a load. */
async function idle(services: readonly Service[], { rounds, rows }: Plan): Promise<Row[]> {
  // The group `large` ends with the same wait.
  if (!rows.includes("large")) await sleep(FLUSH_MS);
  const figures = services.map(async ({ pids }) => {
    const percents: number[] = [];
    while (percents.length < rounds) percents.push(await corePercent(pids, IDLE_WINDOW_MS));
    return median(percents);
  });
  return [{ title: "at rest: % of a core", figures: await Promise.all(figures) }];
}

async function corePercent(pids: readonly number[], durationMs: number): Promise<number> {
  const used = watchUsage(pids);
  await sleep(durationMs);
  const { cpuUs, elapsedMs } = used();
  return cpuUs / elapsedMs / 10;
}

function settle({ pids }: Service): Promise<void> {
  const used = watchUsage(pids);
  return untilIdle(() => used().cpuUs, IDLE);
}
