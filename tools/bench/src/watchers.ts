import { setTimeout as sleep } from "node:timers/promises";
import type { KeyValueStore } from "@aspenjs/kv";
import { Command } from "commander";
import { AspenCluster } from "./harness/aspen-cluster.ts";
import { inParallel, repeat } from "./harness/callers.ts";
import { wholeNumber } from "./harness/flags.ts";
import { residentMibOf } from "./harness/process-usage.ts";
import { latencyOf, sum } from "./harness/statistics.ts";

interface WatchersFlags {
  readonly watchers: number;
  readonly writes: number;
  /** The seconds of unmeasured load at first, because processes are slow right after their start. */
  readonly warmUp: number;
  readonly seconds: number;
  readonly clients: number;
}

interface Watcher {
  /** The last version of the watched key that this watcher has received. */
  lastVersion: number;
  /** How often this watcher has missed a version of its key, or received one twice. */
  faults: number;
}

const QUARTERS = 4;
const SETTLE_MS = 5_000;
const TICK_MS = 10;

const textDecoder = new TextDecoder();
const textEncoder = new TextEncoder();

export const watchersCommand = new Command("watchers")
  .description("the delay from a write to its watcher, and the load that watchers put on nodes")
  .option("--watchers <n>", "watchers, each with its own prefix", wholeNumber, 1_000)
  .option("--writes <n>", "writes per second", wholeNumber, 3_000)
  .option("--warm-up <n>", "seconds at the same pace before anything is measured", wholeNumber, 15)
  .option("--seconds <n>", "duration of the measurement", wholeNumber, 60)
  .option("--clients <n>", "connections that share the watchers and the writes", wholeNumber, 4)
  .action(measureWatchers);

/**
 * Watchers on separate prefixes, and a writer that sets one key after the other at a fixed rate, whether or not earlier
 * writes have completed. The version of a key counts its writes, so a watcher knows what it missed; the value holds the
 * time of the write, so the watcher knows the delay.
 */
async function measureWatchers(flags: WatchersFlags): Promise<void> {
  const { watchers, clients, warmUp, seconds } = flags;
  await using cluster = await AspenCluster.start();
  const stores = await inParallel(clients, async () => (await cluster.connect(60_000)).store);
  const latenciesMs: number[] = [];
  const states = await inParallel(watchers, (number) =>
    follow(stores[number % clients] as KeyValueStore, number, latenciesMs),
  );
  const residentMib = (): string => cluster.pids.map((pid) => Math.round(residentMibOf(pid))).join("/");
  const residentBefore = residentMib();
  let warmUpCount = 0;
  const sampling = inParallel(QUARTERS + 1, async (quarter) => {
    await sleep((warmUp + (seconds * quarter) / QUARTERS) * 1_000);
    if (quarter === 0) warmUpCount = latenciesMs.length;
    return residentMib();
  });
  const [counts, resident] = await Promise.all([write(stores, flags, latenciesMs), sampling]);
  await sleep(SETTLE_MS);

  const missing = states.filter(({ lastVersion }, number) => lastVersion !== counts[number]).length;
  const faults = missing + sum(states.map((watcher) => watcher.faults));
  const told = latenciesMs.length;
  const measured = told - warmUpCount;
  const memory = [residentBefore, ...resident].join(", ");
  console.log(`${watchers} watchers, ${measured} changes told in ${seconds} s (${Math.round(measured / seconds)}/s)`);
  console.log(`told ${told} of ${sum(counts)} changes with those of the warm-up, ${faults} missed or doubled`);
  console.log(`from the call to the watcher: ${describeDelays(latenciesMs.slice(warmUpCount))}`);
  console.log(`while warming up: ${describeDelays(latenciesMs.slice(0, warmUpCount))}`);
  console.log(`RSS in MiB of each node before the first write, after the warm-up, and after each quarter: ${memory}`);
  if (faults > 0 || told !== sum(counts)) process.exitCode = 1;
}

async function follow(store: KeyValueStore, number: number, latenciesMs: number[]): Promise<Watcher> {
  const watcher: Watcher = { lastVersion: 0, faults: 0 };
  const watch = await store.watch({ filter: { kind: "prefix", prefix: prefixOf(number) } });
  void (async () => {
    for await (const { changes } of watch) {
      for (const change of changes) {
        if (change.kind !== "put") continue;
        const { value, version } = change.entry;
        if (version !== watcher.lastVersion + 1) watcher.faults += 1;
        watcher.lastVersion = version;
        latenciesMs.push(performance.now() - Number(textDecoder.decode(value)));
      }
    }
  })().catch(() => {
    // The watch is expected to fail once the cluster is closed, and by then the faults have been read. An earlier
    // failure counts.
    watcher.faults += 1;
  });
  return watcher;
}

/** @returns how often each key was set */
async function write(
  stores: readonly KeyValueStore[],
  { watchers, writes: writesPerSecond, warmUp, seconds }: WatchersFlags,
  latenciesMs: readonly number[],
): Promise<readonly number[]> {
  const totalMs = (warmUp + seconds) * 1_000;
  let latenciesReported = 0;
  const counts = repeat(watchers, () => 0);
  const pending = new Set<Promise<void>>();
  const startMs = performance.now();
  let sent = 0;
  let reported = 0;
  let failure: { readonly error: unknown } | undefined;
  while (failure === undefined && performance.now() - startMs < totalMs) {
    const elapsedMs = performance.now() - startMs;
    const due = Math.floor((elapsedMs * writesPerSecond) / 1_000);
    for (; sent < due; sent += 1) {
      const number = sent % watchers;
      counts[number] = (counts[number] ?? 0) + 1;
      const value = textEncoder.encode(String(performance.now()));
      const store = stores[sent % stores.length] as KeyValueStore;
      const call = store.write({ kind: "set", key: `${prefixOf(number)}k`, value }).then(
        () => void pending.delete(call),
        (error: unknown) => {
          failure ??= { error };
        },
      );
      pending.add(call);
    }
    const second = Math.floor(elapsedMs / 1_000);
    if (second > reported) {
      reported = second;
      const { p99Ms } = latencyOf(latenciesMs.slice(latenciesReported));
      console.error(`${second} s: ${sent} writes, told within ${p99Ms.toFixed(1)} ms (p99 of this second)`);
      latenciesReported = latenciesMs.length;
    }
    await sleep(TICK_MS);
  }
  await Promise.all(pending);
  if (failure !== undefined) throw new Error("the cluster does not keep up with the writes", { cause: failure.error });
  return counts;
}

function prefixOf(number: number): string {
  return `watched/${String(number).padStart(5, "0")}/`;
}

function describeDelays(latenciesMs: readonly number[]): string {
  const { p50Ms, p99Ms, maxMs } = latencyOf(latenciesMs);
  return `p50 ${p50Ms} ms, p99 ${p99Ms} ms, max ${maxMs} ms`;
}
