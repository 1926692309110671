/**
 * Reconciles two replicas that differ in 10 entries, and then two equal ones, with Aspen, Yjs and Automerge. Each
 * system and size has a process of its own. The others are installed outside of the repository:
 *
 *     cp -r tools/bench/packages/docs-crdt/rivals /tmp/document-rivals && npm install --prefix /tmp/document-rivals
 *     RIVALS=/tmp/document-rivals node --conditions=@aspenjs/source \
 *       tools/bench/packages/docs-crdt/reconciliation.bench.ts [aspen|yjs|automerge…] [ENTRIES…]
 *
 * Each figure is the median of up to five reconciliations. CPU time is that of both replicas together. Aspen's
 * replicas lie in files, those of the others in memory. A system that takes more than 6 GiB or ten minutes gets a dash.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { ChildProgram, offer } from "../../src/harness/child-program.ts";
import { exitOnSignals, TemporaryDirectory } from "../../src/harness/clean-up.ts";
import { ownCpuUs } from "../../src/harness/process-usage.ts";
import { median, MIB } from "../../src/harness/statistics.ts";
import { MISSING, printTable, type Cell } from "../../src/harness/table.ts";

interface Replica {
  put(key: string, value: string): unknown;
}

interface Comparison {
  readonly roundTrips: number;
  readonly byteLength: number;
}

type Reconcile = (replicas: readonly Replica[]) => Promise<Comparison> | Comparison;

interface System {
  createReplicas(keys: readonly string[]): Promise<readonly Replica[]> | readonly Replica[];
  readonly reconcile: Reconcile;
  /** Reconciles as at a first meeting. Only a system that remembers earlier meetings of two replicas has this. */
  readonly reconcileFirst?: Reconcile;
}

interface Figures extends Comparison {
  readonly name: string;
  readonly changedMs: number;
  readonly equalMs: number;
  readonly memoryMib: number;
}

const DIFFERENCES = 10;
const ROUNDS_MAX = 5;
/** No further round starts after this time, so a slow system is measured fewer times. */
const ROUNDS_MS = 10_000;
const TIMEOUT_MS = 600_000;
const MEMORY_MIB_MAX = 6_144;
const MEMORY_CHECK_MS = 500;
const KIB = 1_024;
const SIZES = [1_000, 10_000, 100_000, 1_000_000];
const SYSTEMS = ["aspen", "yjs", "automerge"];
const HEAD = ["system", "entries", "differ in 10", "sent", "round trips", "equal", "memory"];

async function processorMs<Result>(run: () => Promise<Result> | Result): Promise<readonly [number, Result]> {
  const startUs = ownCpuUs();
  const result = await run();
  return [(ownCpuUs() - startUs) / 1_000, result];
}

async function measure(name: string, entryCount: number): Promise<readonly Figures[]> {
  const rivals = process.env["RIVALS"] ?? fileURLToPath(new URL("./rivals", import.meta.url));
  const module = name === "aspen" ? new URL("./aspen.ts", import.meta.url) : pathToFileURL(join(rivals, `${name}.mjs`));
  const { createReplicas, reconcile, reconcileFirst } = (await import(module.href)) as System;
  const keys = Array.from({ length: entryCount }, (_, number) => `notes/${String(number).padStart(8, "0")}`);
  const replicas = await createReplicas(keys);
  const figures = [await measureRounds(name, keys, replicas, reconcile)];
  if (reconcileFirst !== undefined) {
    figures.push(await measureRounds(`${name}, first meeting`, keys, replicas, reconcileFirst));
  }
  return figures;
}

async function measureRounds(
  name: string,
  keys: readonly string[],
  replicas: readonly Replica[],
  reconcile: Reconcile,
): Promise<Figures> {
  const changed: number[] = [];
  const equal: number[] = [];
  // This first reconciliation is not measured. It makes the replicas known to each other.
  let comparison = await reconcile(replicas);
  const startMs = performance.now();
  for (let round = 0; round < ROUNDS_MAX && performance.now() - startMs < ROUNDS_MS; round += 1) {
    for (let number = 0; number < DIFFERENCES; number += 1) {
      const key = keys[Math.floor(((number + 0.5) * keys.length) / DIFFERENCES)] ?? "";
      await replicas[number % 2]?.put(key, `changed ${round}`);
    }
    const [changedMs, result] = await processorMs(() => reconcile(replicas));
    const [equalMs] = await processorMs(() => reconcile(replicas));
    comparison = result;
    changed.push(changedMs);
    equal.push(equalMs);
  }
  const { roundTrips, byteLength } = comparison;
  const memoryMib = process.memoryUsage.rss() / MIB;
  return { name, roundTrips, byteLength, changedMs: median(changed), equalMs: median(equal), memoryMib };
}

async function rowsOf(system: string, entryCount: number): Promise<Cell[][]> {
  const child = new ChildProgram<{ measure: typeof measure }>(new URL(import.meta.url), ["--measure"]);
  const check = setInterval(() => {
    void memoryMibOf(child.process.pid).then(async (memoryMib) => {
      if (memoryMib > MEMORY_MIB_MAX) await child.stop(`takes more than ${MEMORY_MIB_MAX / KIB} GiB`);
    });
  }, MEMORY_CHECK_MS);
  try {
    const figures = await child.callWithin(TIMEOUT_MS, "measure", system, entryCount);
    return figures.map(({ name, changedMs, byteLength, roundTrips, equalMs, memoryMib }) => {
      const changed = `${changedMs.toFixed(1)} ms`;
      const equal = `${equalMs.toFixed(1)} ms`;
      const sent = `${(byteLength / KIB).toFixed(1)} KiB`;
      const memory = `${memoryMib.toFixed(0)} MiB`;
      return [name, entryCount, changed, sent, roundTrips, equal, memory];
    });
  } catch (error) {
    console.error(`${system} with ${entryCount} entries: ${String(error)}`);
    if (system === "aspen") process.exitCode = 1;
    return [[system, entryCount, ...HEAD.slice(2).map(() => MISSING)]];
  } finally {
    clearInterval(check);
    await child.stop();
  }
}

/** Returns the resident memory of a process, or 0 if the operating system does not report it. */
async function memoryMibOf(processId: number | undefined): Promise<number> {
  const status = await readFile(`/proc/${processId}/status`, "utf8").catch(() => "");
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0) / KIB;
}

const chosen = process.argv.slice(2);
if (chosen[0] === "--measure") {
  offer({ measure });
} else {
  exitOnSignals();
  // The processes that measure are killed, so this one removes their files.
  process.env["TMPDIR"] = new TemporaryDirectory().path;
  const systems = SYSTEMS.filter((system) => chosen.includes(system));
  const sizes = chosen.map(Number).filter((size) => size > 0);
  for (const entryCount of sizes.length > 0 ? sizes : SIZES) {
    const rows = [];
    for (const system of systems.length > 0 ? systems : SYSTEMS) rows.push(...(await rowsOf(system, entryCount)));
    printTable(HEAD, rows);
  }
}
