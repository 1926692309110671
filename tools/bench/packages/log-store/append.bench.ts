/**
 * Measures the cost of a commit. For each batch size and each log store, it prints the synced entries per second, the
 * latency, and the CPU time of the whole process per commit.
 *
 *     node --conditions=@aspenjs/source tools/bench/packages/log-store/append.bench.ts [SECONDS_PER_ROW] [DIRECTORY]
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LogEntry, LogStore } from "@aspenjs/ports";
import { callFor } from "../../src/harness/callers.ts";
import { ownCpuUs } from "../../src/harness/process-usage.ts";
import { latencyOf } from "../../src/harness/statistics.ts";
import { printTable, type Cell } from "../../src/harness/table.ts";
import { openLmdbLogStore } from "@aspenjs/log-store/lmdb";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";

const COMMAND = new Uint8Array(300).fill(7);
const PURGE_EVERY_ENTRIES = 50_000;

interface Row {
  readonly batchSize: number;
  readonly batchesInFlight: number;
}

const ROWS: readonly Row[] = [
  { batchSize: 1, batchesInFlight: 1 },
  { batchSize: 16, batchesInFlight: 1 },
  { batchSize: 256, batchesInFlight: 1 },
  { batchSize: 256, batchesInFlight: 4 },
  { batchSize: 1, batchesInFlight: 64 },
];

async function measure(store: LogStore, row: Row, durationMs: number): Promise<Cell[]> {
  const latenciesMs: number[] = [];
  const startUs = ownCpuUs();
  const { perSecond: batchesPerSecond } = await callFor(row.batchesInFlight, durationMs, async () => {
    const first = store.state.last.index + 1;
    const entries = Array.from({ length: row.batchSize }, (_, position): LogEntry => {
      return { term: 1, index: first + position, payload: { kind: "command", command: COMMAND } };
    });
    const calledMs = performance.now();
    const outcome = await store.append({ entries });
    if (outcome.kind === "fault") throw new Error(outcome.fault.message);
    latenciesMs.push(performance.now() - calledMs);
    const { last, purged } = store.state;
    if (last.index - purged.index > PURGE_EVERY_ENTRIES) void store.purge({ term: 1, index: last.index - 10_000 });
  });
  const cpuUs = (ownCpuUs() - startUs) / latenciesMs.length;
  const { p50Ms, p99Ms } = latencyOf(latenciesMs);
  const rates = [batchesPerSecond * row.batchSize, batchesPerSecond];
  return [...rates, p50Ms.toFixed(2), p99Ms.toFixed(2), cpuUs, (cpuUs / row.batchSize).toFixed(1)];
}

const STORES = { lmdb: openLmdbLogStore, segments: openSegmentLogStore } as const;
type StoreKind = keyof typeof STORES;
const KINDS: readonly StoreKind[] = ["lmdb", "segments"];

async function openStore(root: string, kind: StoreKind): Promise<LogStore> {
  const opened = await STORES[kind]({ directory: join(root, kind), storeId: "bench" });
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  return opened.store;
}

const durationMs = Number(process.argv[2] ?? 3) * 1_000;
const root = await mkdtemp(join(process.argv[3] ?? tmpdir(), "aspen-log-bench-"));
try {
  const stores = { lmdb: await openStore(root, "lmdb"), segments: await openStore(root, "segments") };
  for (const kind of KINDS) await measure(stores[kind], { batchSize: 16, batchesInFlight: 1 }, 500);
  const rows = [];
  for (const row of ROWS) {
    const shape = `${row.batchSize} x ${row.batchesInFlight}`;
    for (const kind of KINDS) rows.push([kind, shape, ...(await measure(stores[kind], row, durationMs))]);
  }
  const figures = ["entries/s", "batches/s", "p50 ms", "p99 ms", "CPU µs/batch", "CPU µs/entry"];
  printTable(["entries of 300 bytes", "batch x in flight", ...figures], rows);
  for (const kind of KINDS) {
    await stores[kind].close();
    const startMs = performance.now();
    const again = await openStore(root, kind);
    const { last, purged } = again.state;
    const openMs = (performance.now() - startMs).toFixed(0);
    const entryCount = (last.index - purged.index).toLocaleString("en");
    console.log(`${kind}: reopened and verified ${entryCount} entries in ${openMs} ms`);
    await again.close();
  }
} finally {
  await rm(root, { recursive: true });
}
