/** The disturbance in which many keys fall due at once, and what their deletion costs. */
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import { callTimes, latencyMsOf } from "../harness/callers.ts";
import { cpuUsOf, untilIdle } from "../harness/process-usage.ts";
import { sampleOf, sendAtRate, type Sample } from "./open-loop.ts";
import { fillHashed, hashedKey, SESSION, SESSION_PREFIX } from "./sessions.ts";
import { StoredKeys } from "./stored-keys.ts";
import { until } from "./until.ts";

/** A get of a key whose time is over. If it finds the key, it fails with `STILL_THERE`. */
export const EXPIRED_GET = "get of an expired key";
export const STILL_THERE = "the key is still there";

const PREFIX = "offers/";
/** These gets may delete their keys, so there must be too few of them to shorten the expiry. */
const EXPIRED_GETS_PER_SECOND = 20;
/** This is a prime, so that the gets meet early and late keys alike. */
const STRIDE = 7_919;
/** The time between the last write and the expiry, in which the nodes finish their flushes. */
const QUIET_MS_MIN = 2_000;
const FILL_ATTEMPTS_MAX = 3;
const COSTS = { prefix: "costs/", countMax: 100_000, trialCountMax: 5_000, callers: 512, deadlineMs: 120_000 };
const IDLE = { coreShare: 0.2, windowMs: 200, windowsMax: 8 };

export interface ExpiryPlan {
  readonly count: number;
  /** How long writing the keys is expected to take. */
  readonly fillMs: number;
}

/** A count of keys during the expiry. */
export interface CountSample extends Sample {
  /** How many expired keys were still stored when the count began. */
  readonly storedCount: number;
}

/** The CPU time of all processes for one key. */
export interface KeyCosts {
  readonly count: number;
  readonly putUs: number;
  readonly deletionUs: number;
}

/** Writes the keys, and resolves when they fall due. */
export async function prepareExpiry(aspen: AspenClient, plan: ExpiryPlan): Promise<() => Promise<Sample[]>> {
  const stored = await StoredKeys.of(aspen, PREFIX);
  const { dueMs, filled: slowestMs } = await fillForOneMoment(plan.fillMs, (ttlMsNow) =>
    fillHashed(aspen, { prefix: PREFIX, count: plan.count }, ttlMsNow),
  );
  await sleep(dueMs - performance.now());
  return async () => {
    let isOver = false;
    // A time to live counts from some moment between a write and its answer. So only now is every key surely due.
    const allDue = sleep(slowestMs);
    const gets = allDue.then(() =>
      sendAtRate({ perSecond: EXPIRED_GETS_PER_SECOND, continues: () => !isOver }, (position) => ({
        kind: EXPIRED_GET,
        async send() {
          const value = await aspen.get(hashedKey(PREFIX, (position * STRIDE) % plan.count));
          if (value !== undefined) throw new Error(STILL_THERE);
        },
      })),
    );
    const counts = allDue.then(() => countBoth(aspen, stored));
    const failedLooks = await until("the keys are deleted", () => stored.isEmpty());
    isOver = true;
    return [...failedLooks, ...(await gets), ...(await counts)];
  };
}

async function countBoth(aspen: AspenClient, stored: StoredKeys): Promise<CountSample[]> {
  const storedCount = await stored.count();
  const countExpired = async (): Promise<void> => {
    if ((await aspen.count(PREFIX)) > 0) throw new Error("it counts expired keys");
  };
  const samples = await Promise.all([
    sampleOf({ kind: "count of the live keys", send: () => aspen.count(SESSION_PREFIX) }),
    sampleOf({ kind: "count of the expired keys", send: countExpired }),
  ]);
  return samples.map((sample) => ({ ...sample, storedCount }));
}

/** Puts keys one by one and lets them expire at once, while no other request runs. @param pids all processes */
export async function measureKeyCosts(aspen: AspenClient, keys: number, pids: readonly number[]): Promise<KeyCosts> {
  const { prefix, callers, deadlineMs } = COSTS;
  const count = Math.min(keys, COSTS.countMax);
  const readCpuUs = (): number => cpuUsOf(pids);
  const cpuUsFor = async (task: () => Promise<unknown>): Promise<number> => {
    const beforeUs = readCpuUs();
    await task();
    await untilIdle(readCpuUs, IDLE);
    return (readCpuUs() - beforeUs) / count;
  };
  const put = (name: string, times: number, ttlMsNow: () => number): Promise<void> =>
    callTimes(callers, times, (at) => aspen.put(hashedKey(name, at), SESSION, { ttlMs: ttlMsNow(), deadlineMs }));
  const untilDeleted = async (name: string): Promise<void> => {
    const stored = await StoredKeys.of(aspen, name);
    const givenUp = (await until("the keys are deleted", () => stored.isEmpty())).at(-1)?.failure === "given up";
    if (givenUp) throw new Error("the expired keys are not deleted");
  };
  // The trial warms the code up, and shows how long the puts will take.
  const trialCount = Math.min(count, COSTS.trialCountMax);
  const trialMs = await latencyMsOf(() => put(`${prefix}trial/`, trialCount, () => QUIET_MS_MIN));
  await untilDeleted(`${prefix}trial/`);
  const { dueMs, filled: putUs } = await fillForOneMoment((trialMs * count) / trialCount, (ttlMsNow) =>
    cpuUsFor(() => put(prefix, count, ttlMsNow)),
  );
  await sleep(dueMs - performance.now());
  return { count, putUs, deletionUs: await cpuUsFor(() => untilDeleted(prefix)) };
}

/** The moment must be chosen before the first write. If the writes come too close to it, they are repeated. */
async function fillForOneMoment<Filled>(fillMs: number, fill: (ttlMsNow: () => number) => Promise<Filled>) {
  for (let attempt = 1; attempt <= FILL_ATTEMPTS_MAX; attempt += 1) {
    const dueMs = performance.now() + attempt * (1.25 * fillMs + 2 * QUIET_MS_MIN);
    const leftMs = (): number => Math.ceil(dueMs - performance.now());
    const filled = await fill(() => Math.max(leftMs(), QUIET_MS_MIN));
    if (leftMs() > QUIET_MS_MIN) return { dueMs, filled };
    console.error("the keys of the expiry were written too slowly");
  }
  throw new Error("the keys of the expiry could not be written before they fell due");
}
