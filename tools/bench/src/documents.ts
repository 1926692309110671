/** Measures the resources that three nodes need for many documents, of which 100 are in use. */
import { readdirSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import type { NodeProcess } from "@aspenjs/e2e/process-cluster";
import { Command } from "commander";
import { AspenCluster } from "./harness/aspen-cluster.ts";
import { callTimes } from "./harness/callers.ts";
import { wholeNumber, wholeNumbers } from "./harness/flags.ts";
import { costOf, cpuUsOf, residentMibOf, type Cost } from "./harness/process-usage.ts";
import { runProgram } from "./harness/servers.ts";
import { mean, MIB } from "./harness/statistics.ts";
import { MISSING, printTable } from "./harness/table.ts";

interface DocumentFlags {
  readonly documents: readonly number[];
  readonly written?: number;
  readonly seconds: number;
  readonly keep?: boolean;
}

type Figures = Record<string, number>;

const IN_USE = 100;
const CALLERS = 16;
const AWAY = 3;
const DEADLINE_MS = 600_000;
const TEXT = "x".repeat(200);
const nameOf = (number: number): string => `user-${String(number).padStart(7, "0")}`;

export const documentsCommand = new Command("documents")
  .description("memory, descriptors, CPU, disk, start, backup and catching up with many documents; prints Markdown")
  .option("--documents <list>", "ascending counts, after the first 100", wholeNumbers, [1e4, 1e5])
  .option("--written <n>", "how many get a value, and so a file; default: all", wholeNumber)
  .option("--seconds <n>", "duration of the rest", wholeNumber, 60)
  .option("--keep", "keeps the data directories")
  .action(async ({ documents, written = Infinity, seconds, keep = false }: DocumentFlags) => {
    await using cluster = await AspenCluster.start();
    cluster.isKept = keep;
    if (keep) console.error(`the data is in ${cluster.processes.directory}`);
    const columns: Figures[] = [];
    for (const count of [IN_USE, ...documents]) {
      columns.push({
        ...shown(await grow(cluster, columns.at(-1)?.["documents"] ?? 0, count, written)),
        ...shown(await rest(cluster, seconds)),
        ...shown(await catchUp(cluster)),
        ...shown(await readAll(cluster, count)),
      });
    }
    const [head = [], ...rows] = Object.keys(columns[0] ?? {}).map((title) => [
      title,
      ...columns.map((figures) => figures[title]?.toLocaleString("en-US", { maximumSignificantDigits: 3 }) ?? MISSING),
    ]);
    printTable(head, rows);
  });

/** Prints the figures of a step at once, because a run takes an hour and a later step may fail. */
function shown(figures: Figures): Figures {
  console.error(JSON.stringify(figures));
  return figures;
}

async function grow(cluster: AspenCluster, from: number, count: number, writtenMax: number): Promise<Figures> {
  const { documents } = await cluster.connect(DEADLINE_MS);
  const written = Math.min(count, writtenMax);
  const cpuMsEach = async (first: number, end: number, call: (name: string) => Promise<unknown>) =>
    (await costOf(cluster.pids, () => forNames(first, end, call))).cpuUs / 1_000 / (end - first);
  return {
    documents: count,
    "documents with a value": written,
    "CPU ms to create one": await cpuMsEach(from, count, (name) => documents.ensure(name)),
    ...(written > from && {
      "CPU ms for its first write": await cpuMsEach(from, written, (name) => documents.open(name).put("text", TEXT)),
    }),
    "CPU ms for a ticket": await cpuMsEach(0, 1_000, () =>
      documents.open(nameOf(0)).createTicket({ ttlMs: 86_400_000 }),
    ),
  };
}

/**
 * Restarts each node, and measures the nodes while idle. It then measures them while one client for each node reads 100
 * documents every 3 s.
 */
async function rest(cluster: AspenCluster, seconds: number): Promise<Figures> {
  await awaitEqual(cluster);
  await cluster.processes.disconnectAll();
  const clients: AspenClient[] = [];
  const starts: Cost[] = [];
  for (const node of cluster.nodes) {
    await node.stop();
    const startMs = performance.now();
    await node.start();
    const client = await cluster.connect(DEADLINE_MS, node);
    await client.documents.open(nameOf(0)).get("text");
    starts.push({ seconds: (performance.now() - startMs) / 1_000, cpuUs: cpuUsOf([node.pid]) });
    clients.push(client);
  }
  await sleep(seconds * 500);
  const resting = await costOf(cluster.pids, () => sleep(seconds * 1_000));
  const restingCount = descriptorCountOf(cluster);
  const readEach = ({ documents }: AspenClient) => forNames(0, IN_USE, (name) => documents.open(name).get("text"));
  await Promise.all(clients.map(readEach));
  const inUse = await costOf(cluster.pids, async () => {
    for (let round = 0; round < seconds / 9; round += 1) await Promise.all([sleep(3_000), ...clients.map(readEach)]);
  });
  const { pids } = cluster;
  const corePercentOf = (cost: Cost): number => cost.cpuUs / 1e4 / cost.seconds / pids.length;
  const figures = {
    "a node, 100 in use: MiB": mean(pids.map(residentMibOf)),
    "a node, 100 in use: descriptors": descriptorCountOf(cluster),
    "a node, 100 in use: % of a core": corePercentOf(inUse),
    "a node at rest: descriptors": restingCount,
    "a node at rest: % of a core": corePercentOf(resting),
    "start to the first read: s": mean(starts.map((start) => start.seconds)),
    "start to the first read: CPU s": mean(starts.map((start) => start.cpuUs / 1e6)),
  };
  await cluster.processes.disconnectAll();
  return figures;
}

/**
 * Waits until all nodes have the same number of document files. A write is acknowledged once two nodes have it, and the
 * third node's catching up must not count as idle load.
 */
async function awaitEqual(cluster: AspenCluster): Promise<void> {
  const signal = AbortSignal.timeout(DEADLINE_MS);
  const fileCountOf = ({ options }: NodeProcess): number =>
    readdirSync(join(options.dataDirectory, "documents")).filter((name) => name.includes(".sqlite")).length;
  while (new Set(cluster.nodes.map(fileCountOf)).size > 1) await sleep(2_000, undefined, { signal });
}

/**
 * Measures how a restarted node catches up on 100 changed documents. Progress is read by listing, which opens no
 * document, so the node has to find the changes by itself.
 */
async function catchUp(cluster: AspenCluster): Promise<Figures> {
  const node = cluster.processes.node(AWAY);
  await node.kill();
  const writer = await cluster.connect(DEADLINE_MS, cluster.processes.node(1));
  await forNames(0, IN_USE, (name) => writer.documents.open(name).put("text", TEXT));
  // This pause lets the other nodes close their idle replicas of the documents.
  await sleep(7_000);
  const expected = await fingerprintsAt(writer);
  await node.start();
  const { seconds, cpuUs } = await costOf(cluster.pids, async () => {
    const reader = await cluster.connect(DEADLINE_MS, node);
    const signal = AbortSignal.timeout(DEADLINE_MS);
    while ((await fingerprintsAt(reader)) !== expected) await sleep(200, undefined, { signal });
  });
  return { "catching up on 100: s": seconds, "catching up on 100: CPU s": cpuUs / 1e6 };
}

async function readAll(cluster: AspenCluster, count: number): Promise<Figures> {
  const client = await cluster.connect(DEADLINE_MS);
  const listing = await costOf(cluster.pids, async () => {
    const { length } = await client.documents.list();
    if (length !== count) throw new Error(`the list has ${length} of ${count} documents`);
  });
  const file = join(cluster.processes.directory, "backup");
  const backup = await costOf(cluster.pids, () => writeFile(file, client.backup()));
  const usage = await runProgram(["du", "-sk", cluster.processes.node(AWAY).options.dataDirectory]);
  return {
    "list of all: s": listing.seconds,
    "backup: s": backup.seconds,
    "backup: CPU s": backup.cpuUs / 1e6,
    "backup: MiB": statSync(file).size / MIB,
    "disk of a node: MiB": Number.parseInt(usage, 10) / 1_024,
  };
}

async function fingerprintsAt({ documents }: AspenClient): Promise<string> {
  return (await documents.list({ limit: IN_USE })).map(({ fingerprint }) => fingerprint).join(",");
}

function forNames(first: number, end: number, call: (name: string) => Promise<unknown>): Promise<void> {
  return callTimes(CALLERS, end - first, (offset) => call(nameOf(first + offset)));
}

function descriptorCountOf({ pids }: AspenCluster): number {
  return mean(pids.map((pid) => readdirSync(`/proc/${pid}/fd`).length));
}
