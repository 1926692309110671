/**
 * Tests disaster recovery: it takes a backup while clients write, deletes every data directory, and restores the backup
 * into a cluster of another size. Each new node must then have the original content.
 */
import { readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { AspenClient } from "@aspenjs/client";
import type { NodeId } from "@aspenjs/ports";
import { ProcessCluster } from "../process-cluster.ts";
import { digestOf, fill, FIRST_KEYS_PREFIX, type ContentOptions } from "./cluster-content.ts";
import {
  DOCUMENT_COUNT,
  documentsDigest,
  fillDocuments,
  waitForDocuments,
  writeEverywhere,
} from "./cluster-documents.ts";
import { peakOf, runMeasured, type MeasuredRun } from "./measured-run.ts";

export interface Programs {
  /** The main file of `aspen-node`. The next field is that of `aspen`. */
  readonly node: string;
  readonly commandLine: string;
}

export interface WorstDayOptions {
  readonly programs: Programs;
  readonly content: ContentOptions;
  readonly nodesBefore: number;
  readonly nodesAfter: number;
  /** Is called with one line of progress for each step. */
  readonly report: (line: string) => void;
}

interface Digests {
  readonly keys: string;
  readonly documents: string;
}

const DEADLINE = { deadlineMs: 600_000 };

/** @throws Error if anything differs */
export async function liveThroughWorstDay(options: WorstDayOptions): Promise<void> {
  const { programs, content, nodesBefore, nodesAfter, report } = options;
  const clusters: ProcessCluster[] = [];
  try {
    const lost = await ProcessCluster.form(nodesBefore, [], [], programs.node);
    clusters.push(lost);
    const file = join(lost.directory, "aspen.backup");
    const expected = await backUpUnderLoad(lost, file, options);
    await Promise.all([...lost.nodes.values()].map((node) => node.kill()));
    for (const nodeId of lost.nodes.keys()) await rm(join(lost.directory, String(nodeId)), { recursive: true });
    report(`all ${nodesBefore} data directories are deleted`);

    const verified = await runMeasured(programs.commandLine, ["backup", "verify", file, "-o", "json"]);
    report(measured("verified", verified, await lengthOf(file)));
    const documentCount = Number(/"documentCount": *(\d+)/.exec(verified.output)?.[1]);
    if (documentCount !== DOCUMENT_COUNT) throw new Error(`the backup has ${documentCount} documents`);
    const restored = await ProcessCluster.create(programs.node);
    clusters.push(restored);
    await restoreInto(restored, file, options);
    const clients: AspenClient[] = [];
    for (const nodeId of restored.nodes.keys()) {
      const client = await restored.connect({ endpoint: restored.node(nodeId).address, ...DEADLINE });
      clients.push(client);
      const found = await digestOf(client);
      report(`node ${nodeId} of ${nodesAfter}: ${found} ${found === expected.keys ? "equal" : "DIFFERENT"}`);
      if (found !== expected.keys) throw new Error(`node ${nodeId} has other content than the lost cluster`);
      await waitForDocuments(client, expected.documents);
    }
    await writeEverywhere(clients);
    const { keyCount, leaseCount, blobCount } = content;
    report(`${keyCount} keys, ${leaseCount} leases, ${blobCount} blobs and ${documentCount} documents are back`);
  } finally {
    for (const cluster of clusters) await cluster.close();
  }
}

async function backUpUnderLoad(
  cluster: ProcessCluster,
  file: string,
  { programs, content, report }: WorstDayOptions,
): Promise<Digests> {
  const client = await cluster.connect(DEADLINE);
  const startMs = performance.now();
  await fill(client, content);
  await fillDocuments(client, FIRST_KEYS_PREFIX);
  report(`filled in ${seconds(startMs)} s`);
  const expected = { keys: await digestOf(client), documents: await documentsDigest(client) };
  report(`the cluster: ${expected.keys}`);
  const load = new Load(client);
  const ticket = { ASPEN_TICKET: cluster.ticket() };
  const backup = await runMeasured(programs.commandLine, ["cluster", "backup", file, "-o", "raw"], ticket);
  report(measured("backed up", backup, await lengthOf(file)));
  report(`meanwhile ${await load.stop()}`);
  const peaks = await Promise.all([...cluster.nodes.values()].map(({ pid }) => peakOf(pid)));
  report(`most memory of each node: ${peaks.map(megabytes).join(", ")}`);
  return expected;
}

async function restoreInto(cluster: ProcessCluster, file: string, options: WorstDayOptions): Promise<void> {
  const { programs, nodesAfter, report } = options;
  const directory = join(cluster.directory, "1");
  const identity = ["--node-id", "1", "--secret-file", cluster.secretFile];
  const run = await runMeasured(programs.node, ["restore", file, "--data-dir", directory, ...identity]);
  report(measured("restored", run, await lengthOf(file)));
  const record = JSON.parse(await readFile(join(directory, "identity.json"), "utf8")) as { clusterId: string };
  cluster.restoredClusterId = record.clusterId;
  const startMs = performance.now();
  const others = Array.from({ length: nodesAfter - 1 }, (_item, position): NodeId => position + 2);
  await cluster.startNode(1);
  await Promise.all(others.map((nodeId) => cluster.startNode(nodeId)));
  const client = await cluster.connect(DEADLINE);
  // The first pass adds all learners without waiting, so that they catch up concurrently from one snapshot. The second
  // pass waits for each.
  for (const waitForCatchUp of [false, true]) {
    for (const nodeId of others) {
      await client.cluster.addLearner(cluster.node(nodeId).record, { waitForCatchUp, ...DEADLINE });
    }
  }
  if (others.length > 0) await client.cluster.changeMembership([1, ...others], DEADLINE);
  report(`${nodesAfter} nodes have it after ${seconds(startMs)} s more`);
}

/** A background load that makes one write after the other until it is stopped. */
class Load {
  #isStopped = false;
  #count = 0;
  #longestMs = 0;
  readonly #startMs = performance.now();
  readonly #running: Promise<void>;

  constructor(client: AspenClient) {
    this.#running = this.#run(client);
    // A failed write is ignored here, because `stop` throws it later. If the backup fails first, its error is reported.
    this.#running.catch(() => {});
  }

  async stop(): Promise<string> {
    this.#isStopped = true;
    await this.#running;
    const rate = Math.round((this.#count * 1_000) / (performance.now() - this.#startMs));
    return `${this.#count} writes succeeded one by one, ${rate}/s, the longest took ${Math.round(this.#longestMs)} ms`;
  }

  async #run({ store }: AspenClient): Promise<void> {
    while (!this.#isStopped) {
      const startMs = performance.now();
      await store.write({ kind: "set", key: `load/${this.#count % 1_000}`, value: new Uint8Array(100) }, DEADLINE);
      this.#longestMs = Math.max(this.#longestMs, performance.now() - startMs);
      this.#count += 1;
    }
  }
}

async function lengthOf(file: string): Promise<number> {
  return (await stat(file)).size;
}

function measured(what: string, { seconds: taken, peakBytes }: MeasuredRun, byteLength: number): string {
  return `${what}: ${megabytes(byteLength)} in ${taken.toFixed(1)} s, at most ${megabytes(peakBytes)} of memory`;
}

function seconds(startMs: number): string {
  return ((performance.now() - startMs) / 1_000).toFixed(1);
}

function megabytes(byteLength: number): string {
  return `${Math.round(byteLength / 1_000_000)} MB`;
}
