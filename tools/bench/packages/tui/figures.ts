/**
 * Measures the built dashboard: CPU time and memory while nothing happens and under load, and how long the tree takes
 * to open with a million keys.
 *
 *     pnpm exec turbo run build --filter=@aspenjs/tui
 *     node --conditions=@aspenjs/source tools/bench/packages/tui/figures.ts
 */
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { inBatches } from "../../src/harness/callers.ts";
import { costOf, residentMibOf } from "../../src/harness/process-usage.ts";
import { LocalCluster } from "../../../../apps/tui/test/local-cluster.ts";
import { TmuxTerminal } from "../../../../apps/tui/test/tmux-terminal.ts";

const BUILT = fileURLToPath(new URL("../../../../apps/tui/dist/main.js", import.meta.url));
const MEASURED_MS = 60_000;
const SETTLE_MS = 20_000;
const MANY_KEYS = { count: 1_000_000, size: 1_000, callers: 8 };

async function report(title: string, processId: number): Promise<void> {
  await delay(SETTLE_MS);
  const { cpuUs } = await costOf([processId], () => delay(MEASURED_MS));
  const percent = cpuUs / 10 / MEASURED_MS;
  console.log(`${title}: ${percent.toFixed(1)} % of a core, ${Math.round(residentMibOf(processId))} MiB`);
}

async function writeManyKeys(cluster: LocalCluster): Promise<void> {
  const value = new Uint8Array(16);
  await inBatches(MANY_KEYS, (positions) => {
    const pairs = positions.map((position) => ({ key: `many/${String(position).padStart(8, "0")}`, value }));
    return cluster.client.store.write({ kind: "setMulti", pairs }, { deadlineMs: 120_000 });
  });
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
