/** The disturbance in which many keys fall due at once. */
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import { sendAtRate, type Sample } from "./open-loop.ts";
import { fillHashed, hashedKey } from "./sessions.ts";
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

export interface ExpiryPlan {
  readonly count: number;
  /** How long writing the keys is expected to take. */
  readonly fillMs: number;
}

/** Writes the keys, and resolves when they fall due. */
export async function prepareExpiry(aspen: AspenClient, plan: ExpiryPlan): Promise<() => Promise<Sample[]>> {
  const { dueMs, slowestMs } = await fillForOneMoment(aspen, plan);
  await sleep(dueMs - performance.now());
  return async () => {
    let isOver = false;
    // A time to live counts from some moment between a write and its answer. So only now is every key surely due.
    const gets = sleep(slowestMs).then(() =>
      sendAtRate({ perSecond: EXPIRED_GETS_PER_SECOND, continues: () => !isOver }, (position) => ({
        kind: EXPIRED_GET,
        async send() {
          const value = await aspen.get(hashedKey(PREFIX, (position * STRIDE) % plan.count));
          if (value !== undefined) throw new Error(STILL_THERE);
        },
      })),
    );
    const failedLooks = await until("the keys are deleted", () => isDeleted(aspen));
    isOver = true;
    return [...failedLooks, ...(await gets)];
  };
}

/** The moment must be chosen before the first write. If the writes come too close to it, they are repeated. */
async function fillForOneMoment(aspen: AspenClient, { count, fillMs }: ExpiryPlan) {
  for (let attempt = 1; attempt <= FILL_ATTEMPTS_MAX; attempt += 1) {
    const dueMs = performance.now() + attempt * (1.25 * fillMs + 2 * QUIET_MS_MIN);
    const leftMs = (): number => Math.ceil(dueMs - performance.now());
    const slowestMs = await fillHashed(aspen, { prefix: PREFIX, count }, () => Math.max(leftMs(), QUIET_MS_MIN));
    if (leftMs() > QUIET_MS_MIN) return { dueMs, slowestMs };
    console.error("the keys of the expiry were written too slowly");
  }
  throw new Error("the keys of the expiry could not be written before they fell due");
}

/** Only a `stale` scan leaves the keys alone. Any other would delete them itself. */
async function isDeleted(aspen: AspenClient): Promise<boolean> {
  const look = { range: { kind: "prefix", prefix: PREFIX }, limit: 1, keysOnly: true, consistency: "stale" } as const;
  return (await aspen.store.scan(look)).entries.length === 0;
}
