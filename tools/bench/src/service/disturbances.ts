/** What runs beside the ordinary requests. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import { inBatches, inParallel } from "../harness/callers.ts";
import { prepareExpiry, type ExpiryPlan } from "./expiry.ts";
import { sampleOf, sendAtRate, type Request, type Sample } from "./open-loop.ts";
import { TTL_MS, VALUE } from "./requests.ts";
import { until } from "./until.ts";

/** They run in this order on one cluster: first the one that its start causes, and last the one that ends it. */
export const DISTURBANCE_NAMES = [
  "comparison",
  "none",
  "upload",
  "hot-key",
  "burst",
  "expiry",
  "backup",
  "clear",
  "deploy",
  "quorum",
] as const;
export type DisturbanceName = (typeof DISTURBANCE_NAMES)[number];

/** The sessions of `--keys`, and the time that it took to write them. */
export interface Sessions {
  readonly keys: number;
  readonly fillMs: number;
}

interface Scene {
  readonly sessions?: Sessions | undefined;
  readonly aspen: AspenClient;
  readonly durationMs: number;
  readonly scratchDirectory: string;
}

/** Begins with the measured requests, and resolves with the disturbance's own calls when they have ended. */
type Run = () => Promise<Sample[]>;

const CACHE_KEY_COUNT = 200_000;
/** Without `--keys`, the expiry is that of a service of this size. */
const SESSIONS_DEFAULT: Sessions = { keys: CACHE_KEY_COUNT, fillMs: 20_000 };
const EXPIRING_SHARE = 0.25;
const DEPLOYED_KEY = "deployed";
const CLEARED_GET_COUNT = 2_000;
const BURST_CALL_COUNT = 10_000;
const HOT_CALLS_PER_SECOND = 1_000;
const UPLOAD_PART_BYTES = 40_000;
const UPLOAD_PAUSE_MS = 100;
const IMPATIENCE_MS = 300;
/** Waiting calls pile up until the first ones reach their deadline of 10 s, so a shorter outage would look too good. */
const OUTAGE_MS_MIN = 12_000;

/** Each function makes the preparations, which are not measured. */
export const DISTURBANCES: Record<DisturbanceName, (scene: Scene) => Run | Promise<Run>> = {
  comparison:
    ({ aspen }) =>
    () =>
      until("a comparison has matched", () => hasMatched(aspen)),
  none: () => async () => [],
  upload,
  "hot-key": hotKey,
  burst,
  expiry: ({ aspen, sessions }) => prepareExpiry(aspen, expiryPlanOf(sessions)),
  backup,
  clear,
  // The command starts the new instance, because that is one of its processes.
  deploy:
    ({ aspen }) =>
    () =>
      until("the new instance is ready", () => isDeployed(aspen)),
  // The command has killed the other nodes by now, because they are its processes.
  quorum: (scene) => () => sleep(Math.max(scene.durationMs, OUTAGE_MS_MIN), []),
};

export function expiryPlanOf({ keys, fillMs }: Sessions = SESSIONS_DEFAULT): ExpiryPlan {
  return { count: Math.ceil(EXPIRING_SHARE * keys), fillMs: EXPIRING_SHARE * fillMs };
}

/** Ends the row `deploy`. The new instance calls this when it is ready. */
export async function reportDeployed(aspen: AspenClient): Promise<void> {
  await aspen.put(DEPLOYED_KEY, VALUE);
}

async function isDeployed(aspen: AspenClient): Promise<boolean> {
  return (await aspen.get(DEPLOYED_KEY, { consistency: "stale" })) !== undefined;
}

async function hasMatched(aspen: AspenClient): Promise<boolean> {
  const { details } = await aspen.checkState({ withDetails: true });
  return (details?.matchedComparisons ?? 0) > 0;
}

/** Writes the keys that `clear` deletes, unless they exist. Without `--keys`, `backup` and `deploy` copy them. */
export async function fillCache(aspen: AspenClient): Promise<void> {
  if ((await aspen.get(cacheKeyOf(0))) !== undefined) return;
  const value = new Uint8Array(20);
  await inBatches({ count: CACHE_KEY_COUNT, size: 1_000 }, (positions) =>
    aspen.store.write({ kind: "setMulti", pairs: positions.map((position) => ({ key: cacheKeyOf(position), value })) }),
  );
}

function cacheKeyOf(position: number): string {
  return `cache/${String(position).padStart(6, "0")}`;
}

async function upload({ aspen, durationMs }: Scene): Promise<Run> {
  const key = "files/film";
  let isSending = true;
  async function* slowVisitor(): AsyncGenerator<Uint8Array> {
    for (; isSending; await sleep(UPLOAD_PAUSE_MS)) yield new Uint8Array(UPLOAD_PART_BYTES);
  }
  const follow = (prefix: string, deadlineMs: number): Promise<Sample>[] => [
    sampleOf({ kind: "delete", send: () => aspen.delete(key, { deadlineMs }) }),
    sampleOf({ kind: "count", send: () => aspen.count(prefix, { deadlineMs }) }),
  ];
  const uploading = sampleOf({ kind: "upload", send: () => aspen.store.putStream({ key, source: slowVisitor() }) });
  await sleep(3 * UPLOAD_PAUSE_MS);
  // Every later write must follow a count of all keys, so the measurement begins only when this one has ended.
  const impatient = await Promise.all(follow("", IMPATIENCE_MS));
  return async () => {
    const patient = follow("files/", durationMs + 10_000);
    await sleep(durationMs);
    isSending = false;
    return [...impatient, ...(await Promise.all([uploading, ...patient]))];
  };
}

function hotKey({ aspen, durationMs }: Scene): Run {
  const put: Request = { kind: "put", send: () => aspen.put("hot", VALUE, { ttlMs: TTL_MS }) };
  const get: Request = { kind: "get", send: () => aspen.get("hot") };
  const ttl: Request = { kind: "ttl", send: () => aspen.ttl("hot") };
  const rotation = [put, get, get, ttl];
  return () =>
    sendAtRate(
      { perSecond: HOT_CALLS_PER_SECOND, continues: (offsetMs) => offsetMs < durationMs },
      (position) => rotation[position % rotation.length] ?? put,
    );
}

function burst({ aspen }: Scene): Run {
  return () =>
    inParallel(BURST_CALL_COUNT, (position) => {
      const key = `burst/${Math.floor(position / 2)}`;
      return position % 2 === 0
        ? sampleOf({ kind: "put", send: () => aspen.put(key, VALUE) })
        : sampleOf({ kind: "get", send: () => aspen.get(key) });
    });
}

function backup({ aspen, scratchDirectory }: Scene): Run {
  return async () => [await sampleOf({ kind: "backup", send: () => aspen.backup(join(scratchDirectory, "backup")) })];
}

function clear({ aspen }: Scene): Run {
  return async () => {
    const clearing = sampleOf({ kind: "deletePrefix", send: () => aspen.deletePrefix("cache/") });
    const gets = await sendAtRate(
      { perSecond: CLEARED_GET_COUNT, continues: (offsetMs) => offsetMs < 1_000 },
      (position) => ({ kind: "get", send: () => aspen.get(cacheKeyOf(position)) }),
    );
    return [await clearing, ...gets];
  };
}
