/** The rows of the comparison of three instances, and how each is measured. */
import { setTimeout as sleep } from "node:timers/promises";
import { watchUsage } from "../process-usage.ts";
import { quantile } from "../statistics.ts";
import { inTurns } from "../turns.ts";
import type { Call } from "./instance.ts";
import type { Service } from "./service.ts";
import { signIn } from "./visitors.ts";

export interface Plan {
  readonly rounds: number;
  readonly turnMs: number;
  readonly keys: number;
  readonly users: number;
}

export interface Row {
  readonly title: string;
  /** One figure for each service. */
  readonly figures: readonly number[];
}

type Measure = (services: readonly Service[], plan: Plan) => Promise<Row[]>;
/** Returns the samples of one turn, by the title of their row. */
type Turn = (service: Service, plan: Plan) => Promise<Record<string, number | readonly number[]>>;

const WARM_UP_TURNS = 2;
/** A turn takes one sample of a delay for each such part of its duration. */
const SAMPLE_MS = 100;
/** The pauses between samples vary by the interval of heartbeats, so that samples do not fall in step with them. */
const PAUSE_SPREAD_MS = 100;
const PAUSE_MS_MIN = 20;
/** The time in which a caller gets in line for a lock. */
const LINE_UP_MS = 80;
/** A service is at rest when it uses less than a tenth of a core for this long. */
const REST_MS = 50;
const REST_CHECKS_MAX = 100;
/** With turns of the default duration, this outlasts the 10 s for which a node may put off a flush. */
const FLUSH_TURNS = 24;
const IDLE_TURNS = 10;
const LARGE_CALLERS = 32;
const LARGE_KEYS_MAX = 1_000;

/** The groups of rows, in the order of their measurement. The rates come first, because they warm the code up. */
export const GROUPS = {
  get: alternate(rate("gets", "get", 64), rateAndCosts("get")),
  stale: alternate(rate("`stale` gets", "stale", 1)),
  mix: alternate(rate("calls with 90 % gets and 10 % puts", "mix", 64)),
  put: alternate(rate("puts", "put", 64), rateAndCosts("put")),
  message: alternate(
    delivery("ms until a message arrives", "follower", "subscribe"),
    delivery("ms until a message arrives at the leader", "leader", "subscribe"),
  ),
  job: alternate(delivery("ms until a job starts", "follower", "work")),
  lock: alternate(handOver),
  express,
  large,
  idle,
} satisfies Record<string, Measure>;

export async function fill(service: Service, { keys }: Plan): Promise<void> {
  await service.follower.ask("sweep", "put", 256, keys);
  await service.follower.ask("sweep", "get", 256, keys);
  await untilAtRest(service);
}

/** Gives each kind of turn to the services in rounds. A figure is the median of the samples of all rounds. */
function alternate(...turns: readonly Turn[]): Measure {
  return async (services, plan) => {
    const rows: Row[] = [];
    for (const turn of turns) {
      const take = async (service: Service): ReturnType<Turn> => {
        await service.leader.ask("lead");
        const samples = await turn(service, plan);
        await untilAtRest(service);
        return samples;
      };
      await inTurns(services, WARM_UP_TURNS, take);
      const taken = await inTurns(services, plan.rounds, take);
      for (const title of Object.keys(taken[0]?.[0] ?? {})) {
        const samples = taken.map((rounds) => rounds.flatMap((round) => round[title] ?? []));
        rows.push({ title, figures: samples.map((each) => quantile(each, 0.5)) });
      }
    }
    return rows;
  };
}

function rateTitle(name: string, callers: number): string {
  return `${name} a second, ${callers} ${callers === 1 ? "caller" : "callers"}`;
}

function rate(name: string, call: Call, callers: number): Turn {
  return async ({ follower }, { keys, turnMs }) => ({
    [rateTitle(name, callers)]: (await follower.ask("load", call, callers, keys, turnMs)).rate,
  });
}

function rateAndCosts(call: "get" | "put"): Turn {
  return async ({ follower, pids }, { keys, turnMs }) => {
    const used = watchUsage(pids);
    const load = await follower.ask("load", call, 1, keys, turnMs);
    const { cpuUs, wakeUps, writeCalls } = used();
    return {
      [rateTitle(`${call}s`, 1)]: load.rate,
      [`one ${call}: CPU µs`]: cpuUs / load.count,
      [`one ${call}: wake-ups`]: wakeUps / load.count,
      [`one ${call}: \`write\` calls`]: writeCalls / load.count,
    };
  };
}

function delivery(title: string, place: "leader" | "follower", method: "subscribe" | "work"): Turn {
  return async ({ [place]: receiver, sender }, plan) => {
    await receiver.ask("listen", method);
    const delaysMs = await sampleDelays(plan, async () => {
      const sent = pause().then(() => sender.ask("send", method === "work" ? "addJob" : "publish"));
      return Promise.all([sent, receiver.ask("arrival")]);
    });
    await receiver.ask("stop");
    return { [title]: delaysMs };
  };
}

async function handOver({ follower, sender }: Service, plan: Plan): ReturnType<Turn> {
  const delaysMs = await sampleDelays(plan, async () => {
    await sender.ask("lock");
    const released = pause(LINE_UP_MS).then(() => sender.ask("stop"));
    const timesMs = await Promise.all([released, follower.ask("lock")]);
    await follower.ask("stop");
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

async function express(services: readonly Service[], plan: Plan): Promise<Row[]> {
  const visits = await Promise.all(
    services.map(async ({ follower }) => signIn(await follower.ask("serve"), plan.users)),
  );
  const turns = [64, 1].map((callers): Turn => async (service) => ({
    [rateTitle("Express with sessions: requests", callers)]:
      (await visits[services.indexOf(service)]?.(callers, plan.turnMs)) ?? [],
  }));
  return alternate(...turns)(services, plan);
}

/** Counts from one flush to another, because a node writes much of a value long after it has answered. */
async function large(services: readonly Service[], plan: Plan): Promise<Row[]> {
  const keys = Math.min(plan.keys, LARGE_KEYS_MAX);
  const write = async (rounds: number): Promise<void> => {
    await inTurns(services, rounds, ({ follower }) => follower.ask("sweep", "large", LARGE_CALLERS, keys));
    await sleep(FLUSH_TURNS * plan.turnMs);
  };
  await write(1);
  const watches = services.map(({ pids }) => watchUsage(pids));
  await write(plan.rounds);
  const figures = watches.map((used) => used().writtenBytes / (plan.rounds * keys) / 1_000);
  return [{ title: "KB written for a put of 12 KB", figures }];
}

/** Watches all services at once. The median leaves out the last flushes and garbage collections after a load. */
async function idle(services: readonly Service[], { rounds, turnMs }: Plan): Promise<Row[]> {
  await sleep(IDLE_TURNS * turnMs);
  const figures = services.map(async ({ pids }) => {
    const percents: number[] = [];
    while (percents.length < rounds) percents.push(await corePercent(pids, 4 * turnMs));
    return quantile(percents, 0.5);
  });
  return [{ title: "at rest: % of a core", figures: await Promise.all(figures) }];
}

async function corePercent(pids: readonly number[], durationMs: number): Promise<number> {
  const used = watchUsage(pids);
  await sleep(durationMs);
  const { cpuUs, elapsedMs } = used();
  return cpuUs / elapsedMs / 10;
}

/** Waits for work that a service has put off, which must not slow down the turn of the next one. */
async function untilAtRest({ pids }: Service): Promise<void> {
  for (let check = 0; check < REST_CHECKS_MAX; check += 1) {
    if ((await corePercent(pids, REST_MS)) < 10) return;
  }
}
