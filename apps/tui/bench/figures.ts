/**
 * Measures the built dashboard: CPU time and memory while nothing happens and under load, and how long the tree takes
 * to open with a million keys.
 *
 *     pnpm exec turbo run build --filter=@aspenjs/tui
 *     node --conditions=@aspenjs/source apps/tui/bench/figures.ts
 */
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { LocalCluster } from "../test/local-cluster.ts";
import { TmuxTerminal } from "../test/tmux-terminal.ts";

const BUILT = fileURLToPath(new URL("../dist/main.js", import.meta.url));
const MEASURED_MS = 60_000;
const SETTLE_MS = 20_000;
const TICKS_PER_SECOND = 100;
const MEBIBYTE = 1_048_576;
const BATCH_KEYS = 1_000;
const BATCHES = 1_000;
const BATCHES_AT_ONCE = 8;

/** Seconds of CPU time, and resident bytes. */
function usageOf(processId: number): { readonly processorS: number; readonly memoryBytes: number } {
  const fields = readFileSync(`/proc/${processId}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
  const pages = Number(readFileSync(`/proc/${processId}/statm`, "utf8").split(" ")[1]);
  return { processorS: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND, memoryBytes: pages * 4_096 };
}

async function report(title: string, processId: number): Promise<void> {
  await delay(SETTLE_MS);
  const before = usageOf(processId);
  await delay(MEASURED_MS);
  const after = usageOf(processId);
  const share = ((after.processorS - before.processorS) * 100_000) / MEASURED_MS;
  console.log(`${title}: ${share.toFixed(1)} % of a core, ${Math.round(after.memoryBytes / MEBIBYTE)} MiB`);
}

async function writeManyKeys(cluster: LocalCluster): Promise<void> {
  const value = new Uint8Array(16);
  for (let first = 0; first < BATCHES; first += BATCHES_AT_ONCE) {
    const batches = Array.from({ length: Math.min(BATCHES_AT_ONCE, BATCHES - first) }, (_, at) => first + at);
    await Promise.all(
      batches.map((batch) => {
        const pairs = Array.from({ length: BATCH_KEYS }, (_, at) => {
          return { key: `many/${String(batch * BATCH_KEYS + at).padStart(8, "0")}`, value };
        });
        return cluster.client.store.write({ kind: "setMulti", pairs }, { deadlineMs: 120_000 });
      }),
    );
  }
}

const cluster = await LocalCluster.start();
const command = `${process.execPath} ${BUILT}`;
const terminal = new TmuxTerminal({ columns: 80, rows: 24, workingDirectory: cluster.directory, command });
try {
  await terminal.shows(/leader \d/, 120_000);
  const { processId } = terminal;
  await report("idle", processId);
  if (process.argv[2] !== "idle") {
    await writeManyKeys(cluster);
    terminal.press("3");
    console.log(`all keys open: ${Math.round(await terminal.shows(/^many\//m))} ms`);
    terminal.press("Enter");
    console.log(`a folder of a million keys opens: ${Math.round(await terminal.shows(/^00000001/m))} ms`);
    for (let page = 0; page < 200; page += 1) terminal.press("PageDown");
    await report("after 200 pages of a million keys", processId);
    cluster.load();
    terminal.press("2");
    await report("charts under load", processId);
  }
} finally {
  terminal.close();
  await cluster.stop();
}
