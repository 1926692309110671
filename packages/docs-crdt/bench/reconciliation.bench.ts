/**
 * Reconciles two copies that differ in 10 entries, and then two equal ones, with this package, Yjs and Automerge. Each
 * system and size has a process of its own. The others are installed outside of the repository:
 *
 *     cp -r packages/docs-crdt/bench/rivals /tmp/document-rivals && npm install --prefix /tmp/document-rivals
 *     RIVALS=/tmp/document-rivals node --conditions=@aspenjs/source \
 *       packages/docs-crdt/bench/reconciliation.bench.ts [aspen|yjs|automerge…] [ENTRIES…]
 *
 * Each figure is the median of up to five reconciliations. CPU time is that of both copies together. Copies of this
 * package lie in files, those of the others in memory. A system that takes more than 6 GiB or ten minutes gets a dash.
 */
import { fork } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

interface Copy {
  put(key: string, value: string): unknown;
}

interface Comparison {
  readonly roundTrips: number;
  readonly byteLength: number;
}

type Reconcile = (copies: readonly Copy[]) => Promise<Comparison> | Comparison;

interface System {
  createCopies(keys: readonly string[]): Promise<readonly Copy[]> | readonly Copy[];
  readonly reconcile: Reconcile;
  /** Where it makes a difference that the copies have met before. */
  readonly reconcileFirst?: Reconcile;
}

interface Figures extends Comparison {
  readonly name: string;
  readonly changedMs: number;
  readonly equalMs: number;
  readonly memoryMib: number;
}

type Outcome = readonly Figures[] | string;

const DIFFERENCES = 10;
const ROUNDS_MAX = 5;
/** A slow system is measured fewer times. */
const ROUNDS_MS = 10_000;
const TIMEOUT_MS = 600_000;
const MEMORY_MIB_MAX = 6_144;
const MEMORY_CHECK_MS = 500;
const KIB = 1_024;
const MIB = KIB * KIB;
const SIZES = [1_000, 10_000, 100_000, 1_000_000];
const SYSTEMS = ["aspen", "yjs", "automerge"];
const COLUMNS = [22, 9, 12, 10, 11, 8, 8];

async function processorMs<Result>(run: () => Promise<Result> | Result): Promise<readonly [number, Result]> {
  const start = process.cpuUsage();
  const result = await run();
  const { user, system } = process.cpuUsage(start);
  return [(user + system) / 1_000, result];
}

function medianOf(numbers: readonly number[]): number {
  return numbers.toSorted((left, right) => left - right)[numbers.length >>> 1] ?? 0;
}

async function measure(module: string, name: string, entryCount: number): Promise<readonly Figures[]> {
  const { createCopies, reconcile, reconcileFirst } = (await import(module)) as System;
  const keys = Array.from({ length: entryCount }, (_, number) => `notes/${String(number).padStart(8, "0")}`);
  const copies = await createCopies(keys);
  const figures = [await measureRounds(name, keys, copies, reconcile)];
  if (reconcileFirst !== undefined) {
    figures.push(await measureRounds(`${name}, first meeting`, keys, copies, reconcileFirst));
  }
  return figures;
}

async function measureRounds(
  name: string,
  keys: readonly string[],
  copies: readonly Copy[],
  reconcile: Reconcile,
): Promise<Figures> {
  const [changed, equal]: [number[], number[]] = [[], []];
  // The copies have met before.
  let comparison = await reconcile(copies);
  const startMs = performance.now();
  for (let round = 0; round < ROUNDS_MAX && performance.now() - startMs < ROUNDS_MS; round += 1) {
    for (let number = 0; number < DIFFERENCES; number += 1) {
      const key = keys[Math.floor(((number + 0.5) * keys.length) / DIFFERENCES)] ?? "";
      await copies[number % 2]?.put(key, `changed ${round}`);
    }
    const [changedMs, result] = await processorMs(() => reconcile(copies));
    const [equalMs] = await processorMs(() => reconcile(copies));
    comparison = result;
    changed.push(changedMs);
    equal.push(equalMs);
  }
  const { roundTrips, byteLength } = comparison;
  const memoryMib = process.memoryUsage.rss() / MIB;
  return { name, roundTrips, byteLength, changedMs: medianOf(changed), equalMs: medianOf(equal), memoryMib };
}

/** The figures, or why there are none. */
function figuresOf(system: string, entryCount: number): Promise<Outcome> {
  const rivals = process.env["RIVALS"] ?? fileURLToPath(new URL("./rivals", import.meta.url));
  const module =
    system === "aspen" ? new URL("./aspen.ts", import.meta.url) : pathToFileURL(join(rivals, `${system}.mjs`));
  const child = fork(fileURLToPath(import.meta.url), ["--measure", module.href, system, String(entryCount)]);
  return new Promise((resolve) => {
    const end = (outcome: Outcome): void => {
      clearTimeout(timeout);
      clearInterval(check);
      child.kill("SIGKILL");
      resolve(outcome);
    };
    const timeout = setTimeout(() => end(`takes more than ${TIMEOUT_MS / 60_000} minutes`), TIMEOUT_MS);
    const check = setInterval(() => {
      void memoryMibOf(child.pid).then((memoryMib) => {
        if (memoryMib > MEMORY_MIB_MAX) end(`takes more than ${MEMORY_MIB_MAX / KIB} GiB`);
      });
    }, MEMORY_CHECK_MS);
    child.once("message", (figures) => end(figures as readonly Figures[]));
    child.once("exit", (code, signal) => end(`ends with ${code ?? signal}`));
  });
}

/** 0 where the system does not report it. */
async function memoryMibOf(processId: number | undefined): Promise<number> {
  const status = await readFile(`/proc/${processId}/status`, "utf8").catch(() => "");
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0) / KIB;
}

function printRow(cells: readonly string[]): void {
  const padded = cells.map((cell, index) =>
    index === 0 ? cell.padEnd(COLUMNS[0] ?? 0) : cell.padStart(COLUMNS[index] ?? 0),
  );
  console.log(`| ${padded.join(" | ")} |`);
}

async function printTable(systems: readonly string[], sizes: readonly number[]): Promise<void> {
  printRow(["system", "entries", "differ in 10", "sent", "round trips", "equal", "memory"]);
  printRow(COLUMNS.map((width, index) => (index === 0 ? "-".repeat(width) : `${"-".repeat(width - 1)}:`)));
  for (const entryCount of sizes) {
    for (const system of systems) {
      const outcome = await figuresOf(system, entryCount);
      const entries = entryCount.toLocaleString("en");
      if (typeof outcome === "string") {
        printRow([system, entries, "–", "–", "–", "–", "–"]);
        console.error(`${system} with ${entries} entries ${outcome}`);
        continue;
      }
      for (const { name, changedMs, byteLength, roundTrips, equalMs, memoryMib } of outcome) {
        const [changed, equal] = [`${changedMs.toFixed(1)} ms`, `${equalMs.toFixed(1)} ms`];
        const [sent, memory] = [`${(byteLength / KIB).toFixed(1)} KiB`, `${memoryMib.toFixed(0)} MiB`];
        printRow([name, entries, changed, sent, String(roundTrips), equal, memory]);
      }
    }
  }
}

const [mode, module = "", name = "", entryCount] = process.argv.slice(2);
if (mode === "--measure") {
  process.send?.(await measure(module, name, Number(entryCount)));
} else {
  const chosen = process.argv.slice(2);
  const systems = SYSTEMS.filter((system) => chosen.includes(system));
  const sizes = chosen.map(Number).filter((size) => size > 0);
  await printTable(systems.length > 0 ? systems : SYSTEMS, sizes.length > 0 ? sizes : SIZES);
}
