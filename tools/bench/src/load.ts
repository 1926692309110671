import type { KeyValueStore } from "@aspenjs/api";
import type { NodeProcess } from "@aspenjs/e2e/process-cluster";
import { runClosedLoop } from "./closed-loop.ts";
import type { Point } from "./point.ts";
import { residentMibOf } from "./process-usage.ts";

export interface LoadOptions {
  readonly mode: Point["mode"];
  readonly callers: number;
  readonly warmupMs: number;
  readonly durationMs: number;
  /** Each caller waits for a random time up to this one before its next operation. */
  readonly pauseMsMax: number;
}

const KEY_COUNT = 10_000;
const VALUE_BYTES = 256;
const VALUE_COUNT = 64;

export const keys = Array.from({ length: KEY_COUNT }, (_, position) => `k/${String(position).padStart(5, "0")}`);
/** ASCII, so that they can also be read as text. */
export const values = Array.from({ length: VALUE_COUNT }, () =>
  crypto.getRandomValues(new Uint8Array(VALUE_BYTES)).map((byte) => byte & 0x7f),
);

/** Writes every key once, so that gets find something and puts overwrite. */
export async function preload(store: KeyValueStore): Promise<void> {
  const batch = 500;
  for (let start = 0; start < KEY_COUNT; start += batch) {
    const pairs = keys.slice(start, start + batch).map((key) => ({ key, value: pick(values) }));
    await store.write({ kind: "setMulti", pairs });
  }
}

export function randomPut(store: KeyValueStore): Promise<unknown> {
  return store.write({ kind: "set", key: pick(keys), value: pick(values) });
}

export async function runLoad(
  store: KeyValueStore,
  nodes: readonly NodeProcess[],
  { mode, callers, warmupMs, durationMs, pauseMsMax }: LoadOptions,
): Promise<Point> {
  const serverPids = nodes.map(({ pid }) => pid);
  const report = await runClosedLoop({
    callers,
    warmUpMs: warmupMs,
    durationMs,
    serverPids,
    operation: mode === "put" ? () => randomPut(store) : () => store.get({ key: pick(keys) }),
    pauseMs: pauseMsMax > 0 ? () => Math.random() * pauseMsMax : undefined,
  });
  return {
    system: `aspen-${nodes.length}-nodes`,
    mode,
    callers,
    opsPerSecond: Math.round(report.opsPerSecond),
    p50Ms: report.p50Ms,
    p99Ms: report.p99Ms,
    serverCpuUsPerOp: Math.round(report.serverCpuUsPerOp),
    clientCpuUsPerOp: Math.round(report.clientCpuUsPerOp),
    rssMiB: serverPids.map((pid) => Math.round(residentMibOf(pid))),
    errors: report.errors,
  };
}

export function pick<Item>(items: readonly Item[]): Item {
  const item = items[Math.floor(Math.random() * items.length)];
  if (item === undefined) throw new Error("there is something to pick from");
  return item;
}
