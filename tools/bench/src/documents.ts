/** What three nodes need for many documents, of which 100 are in use. */
import { execFile } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { AspenClient } from "@aspenjs/client";
import { ProcessCluster } from "@aspenjs/e2e/process-cluster";
import type { Command } from "commander";
import { cpuUsOf, residentMibOf } from "./process-usage.ts";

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
const PATIENT = { deadlineMs: 600_000 };
const TEXT = "x".repeat(200);
const nameOf = (number: number): string => `user-${String(number).padStart(7, "0")}`;

export function addDocumentsCommand(program: Command, wholeNumber: (text: string) => number): void {
  program
    .command("documents")
    .description("memory, descriptors, CPU, disk, start, backup and catching up with many documents; prints Markdown")
    .option(
      "--documents <list>",
      "ascending counts, after the first 100",
      (text) => text.split(",").map(wholeNumber),
      [1e4, 1e5],
    )
    .option("--written <n>", "how many get a value, and so a file; default: all", wholeNumber)
    .option("--seconds <n>", "duration of the rest", wholeNumber, 60)
    .option("--keep", "keeps the data directories")
    .action(async ({ documents, written = Infinity, seconds, keep = false }: DocumentFlags) => {
      const cluster = await ProcessCluster.form(3);
      const columns: Figures[] = [];
      if (keep) console.error(`the data is in ${cluster.directory}`);
      try {
        for (const count of [IN_USE, ...documents]) {
          columns.push({
            ...shown(await grow(cluster, columns.at(-1)?.["documents"] ?? 0, count, written)),
            ...shown(await rest(cluster, seconds)),
            ...shown(await catchUp(cluster)),
            ...shown(await readAll(cluster, count)),
          });
        }
      } finally {
        await cluster.disconnectAll();
        await (keep ? Promise.all(Array.from(cluster.nodes.values(), (node) => node.stop())) : cluster.close());
      }
      for (const title of Object.keys(columns[0] ?? {})) {
        const cells = columns.map(
          (figures) => figures[title]?.toLocaleString("en-US", { maximumSignificantDigits: 3 }) ?? "–",
        );
        console.log(`| ${title} | ${cells.join(" | ")} |`);
        if (title === "documents") console.log(`| --- |${" ---: |".repeat(columns.length)}`);
      }
    });
}

/** A run takes an hour, and a later step may fail. */
function shown(figures: Figures): Figures {
  console.error(JSON.stringify(figures));
  return figures;
}

async function grow(cluster: ProcessCluster, from: number, count: number, writtenMax: number): Promise<Figures> {
  const { documents } = await cluster.connect(PATIENT);
  const written = Math.min(count, writtenMax);
  const cpuMsEach = async (first: number, end: number, call: (name: string) => Promise<unknown>) =>
    (1_000 * (await costOf(cluster, () => forNames(first, end, call))).cpuSeconds) / (end - first);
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

/** After a restart of each node, and a rest, a client of each reads the documents that are in use every 3 s. */
async function rest(cluster: ProcessCluster, seconds: number): Promise<Figures> {
  await awaitEqual(cluster);
  await cluster.disconnectAll();
  const clients: AspenClient[] = [];
  const starts: { seconds: number; cpuSeconds: number }[] = [];
  for (const node of cluster.nodes.values()) {
    await node.stop();
    const startMs = performance.now();
    await node.start();
    const client = await cluster.connect({ ...PATIENT, endpoint: node.address });
    await client.documents.open(nameOf(0)).get("text");
    starts.push({ seconds: (performance.now() - startMs) / 1_000, cpuSeconds: cpuUsOf([node.pid]) / 1e6 });
    clients.push(client);
  }
  await sleep(seconds * 500);
  const resting = await costOf(cluster, () => sleep(seconds * 1_000));
  const restingCount = descriptorCountOf(cluster);
  const readEach = ({ documents }: AspenClient) => forNames(0, IN_USE, (name) => documents.open(name).get("text"));
  await Promise.all(clients.map(readEach));
  const using = await costOf(cluster, async () => {
    for (let round = 0; round < seconds / 9; round += 1) await Promise.all([sleep(3_000), ...clients.map(readEach)]);
  });
  const pids = pidsOf(cluster);
  const figures = {
    "a node, 100 in use: MiB": mean(pids.map(residentMibOf)),
    "a node, 100 in use: descriptors": descriptorCountOf(cluster),
    "a node, 100 in use: % of a core": (100 * using.cpuSeconds) / using.seconds / pids.length,
    "a node at rest: descriptors": restingCount,
    "a node at rest: % of a core": (100 * resting.cpuSeconds) / resting.seconds / pids.length,
    "start to the first read: s": mean(starts.map((start) => start.seconds)),
    "start to the first read: CPU s": mean(starts.map((start) => start.cpuSeconds)),
  };
  await cluster.disconnectAll();
  return figures;
}

/** A write is answered when two nodes have it. The work of the third is not part of the rest. */
async function awaitEqual(cluster: ProcessCluster): Promise<void> {
  const signal = AbortSignal.timeout(PATIENT.deadlineMs);
  const fileCounts = () =>
    Array.from(
      cluster.nodes.values(),
      ({ options }) =>
        readdirSync(join(options.dataDirectory, "documents")).filter((name) => name.includes(".sqlite")).length,
    );
  while (new Set(fileCounts()).size > 1) await sleep(2_000, undefined, { signal });
}

/** Lists open no document, so the member has to find the changes by itself. */
async function catchUp(cluster: ProcessCluster): Promise<Figures> {
  const node = cluster.node(AWAY);
  await node.kill();
  const writer = await cluster.connect({ ...PATIENT, endpoint: cluster.node(1).address });
  await forNames(0, IN_USE, (name) => writer.documents.open(name).put("text", TEXT));
  // The others close their copies.
  await sleep(7_000);
  const expected = await fingerprintsAt(writer);
  await node.start();
  const { seconds, cpuSeconds } = await costOf(cluster, async () => {
    const reader = await cluster.connect({ ...PATIENT, endpoint: node.address });
    const signal = AbortSignal.timeout(PATIENT.deadlineMs);
    while ((await fingerprintsAt(reader)) !== expected) await sleep(200, undefined, { signal });
  });
  return { "catching up on 100: s": seconds, "catching up on 100: CPU s": cpuSeconds };
}

async function readAll(cluster: ProcessCluster, count: number): Promise<Figures> {
  const client = await cluster.connect(PATIENT);
  const listing = await costOf(cluster, async () => {
    const { length } = await client.documents.list();
    if (length !== count) throw new Error(`the list has ${length} of ${count} documents`);
  });
  const file = join(cluster.directory, "backup");
  const backup = await costOf(cluster, () => writeFile(file, client.backup()));
  const { stdout } = await promisify(execFile)("du", ["-sk", cluster.node(AWAY).options.dataDirectory]);
  return {
    "list of all: s": listing.seconds,
    "backup: s": backup.seconds,
    "backup: CPU s": backup.cpuSeconds,
    "backup: MiB": statSync(file).size / 2 ** 20,
    "disk of a node: MiB": Number.parseInt(stdout, 10) / 1_024,
  };
}

async function fingerprintsAt({ documents }: AspenClient): Promise<string> {
  return (await documents.list({ limit: IN_USE })).map(({ fingerprint }) => fingerprint).join(",");
}

async function forNames(first: number, end: number, call: (name: string) => Promise<unknown>): Promise<void> {
  const caller = async (offset: number): Promise<void> => {
    for (let number = first + offset; number < end; number += CALLERS) await call(nameOf(number));
  };
  await Promise.all(Array.from({ length: CALLERS }, (_, offset) => caller(offset)));
}

async function costOf(cluster: ProcessCluster, task: () => Promise<unknown>) {
  const [startMs, startUs] = [performance.now(), cpuUsOf(pidsOf(cluster))];
  await task();
  return { seconds: (performance.now() - startMs) / 1_000, cpuSeconds: (cpuUsOf(pidsOf(cluster)) - startUs) / 1e6 };
}

function descriptorCountOf(cluster: ProcessCluster): number {
  return mean(pidsOf(cluster).map((pid) => readdirSync(`/proc/${pid}/fd`).length));
}

function pidsOf(cluster: ProcessCluster): number[] {
  return Array.from(cluster.nodes.values(), ({ pid }) => pid);
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
