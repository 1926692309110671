/**
 * `aspen up --once`: writes a data set while the leader is killed, then compares the data of every node.
 *
 * IO1  Every write is acknowledged; the client gets no error.
 * IO2  The leader is killed with SIGKILL when half of the pairs are acknowledged and more are in flight.
 * IO3  The killed node restarts with its own data, and returns everything in linearizable reads.
 * IO4  No process and no file remains after any result.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValuePair } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { encodeText, ratePerSecond } from "@aspenjs/operator/internal";
import { temporaryFolder } from "@aspenjs/runtime/internal/fs";
import { withConnection } from "../../../invocation/invocation.ts";
import type { Host, ClusterClient } from "../../../terminal/host.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import type { Line } from "../../../terminal/line-reader.ts";
import { Importer } from "../../kv/transfer/importer.ts";
import { formatRecord } from "../../kv/transfer/record-line.ts";
import { ClusterDirectory } from "../local-cluster/cluster-directory.ts";
import { LocalCluster } from "../local-cluster/local-cluster.ts";
import type { NodeProcess } from "../local-cluster/node-process.ts";
import { countDifferences, readAll, readMimeTypes } from "./data-set.ts";
import { FailoverGap } from "./failover-gap.ts";
import type { NodeComparison, SelfTestResult } from "./self-test-report.ts";

/** The batches are small, so that the import of the small data set is still running when the leader is killed. */
const BATCH_PAIRS = 10;
const CONCURRENCY = 8;
const DEADLINE_MS = 30_000;
/** The first port is chosen at random from this range, so that concurrent self-tests do not try the same ports. */
const PORT_BASE_MIN = 20_000;
const PORT_BASE_SPREAD = 10_000;

/**
 * Runs the self-test on a new cluster in a temporary directory, and removes both afterwards.
 * @throws Interruption at Ctrl-C, AspenError when the test cannot be completed
 */
export async function runSelfTest(host: Host, nodeCount: number, port: number | undefined): Promise<SelfTestResult> {
  const root = await mkdtemp(join(temporaryFolder(), "aspen-once-"));
  try {
    const portBase = port ?? PORT_BASE_MIN + Math.floor(Math.random() * PORT_BASE_SPREAD);
    const cluster = await LocalCluster.open({
      host,
      directory: new ClusterDirectory(root),
      nodeCount,
      portBase,
      onNodeChange: () => {},
    });
    const interruption = watchForInterruption(host, () => cluster.killNow());
    try {
      return await interruption.guard(new SelfTest(host, cluster).run());
    } finally {
      await cluster.stop();
      interruption.end();
    }
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}

class SelfTest {
  readonly #host: Host;
  readonly #cluster: LocalCluster;
  readonly #startedAtMs = performance.now();

  constructor(host: Host, cluster: LocalCluster) {
    this.#host = host;
    this.#cluster = cluster;
  }

  async run(): Promise<SelfTestResult> {
    const pairs = await readMimeTypes();
    this.#log(`starting ${this.#cluster.nodes.length} nodes`);
    const { ticket, leader } = await this.#cluster.start();
    this.#log(`the cluster is created, node ${leader} is the leader`);
    return withConnection(this.#host, { ticket, endpoint: undefined, deadlineMs: DEADLINE_MS }, async (client) => {
      const written = await this.#writeAndKill(client, pairs);
      const nodes: NodeComparison[] = [];
      for (const node of this.#cluster.nodes) nodes.push(await this.#compare(ticket, node, pairs, written.killedNode));
      return { ...written, nodes };
    });
  }

  async #writeAndKill(client: ClusterClient, pairs: readonly KeyValuePair[]): Promise<Omit<SelfTestResult, "nodes">> {
    const gap = new FailoverGap();
    let killing: Promise<NodeProcess> | undefined;
    const importer = new Importer({
      store: client.store,
      blobs: client.blobs,
      batchPairs: BATCH_PAIRS,
      concurrency: CONCURRENCY,
      signal: new AbortController().signal,
      onProgress: ({ pairsWritten }) => {
        gap.acknowledged(performance.now());
        if (killing !== undefined || pairsWritten * 2 < pairs.length) return;
        killing = this.#killLeader(client, gap, pairsWritten);
        // A failure is reported when `killing` is awaited below.
        killing.catch(() => undefined);
      },
    });
    this.#log(`writing ${pairs.length} MIME types`);
    const startedAtMs = performance.now();
    const outcome = await importer.run(linesOf(pairs));
    const elapsedMs = performance.now() - startedAtMs;
    if (outcome.kind === "failed") throw outcome.error;
    assert(outcome.kind === "complete" && killing !== undefined, "all pairs were written, and the leader was killed");
    const killed = await killing;
    this.#log(`all writes succeeded; restarting node ${killed.nodeId}`);
    killed.resume();
    await killed.running();
    return {
      keysWritten: outcome.pairsWritten,
      keysPerSecond: ratePerSecond(outcome.pairsWritten, elapsedMs),
      killedNode: killed.nodeId,
      failoverGapMs: gap.longestMs,
    };
  }

  async #killLeader(client: ClusterClient, gap: FailoverGap, pairsWritten: number): Promise<NodeProcess> {
    const leader = await client.cluster.getLeader();
    const node = this.#cluster.nodes.find(({ nodeId }) => nodeId === leader?.nodeId);
    if (node === undefined) throw new AspenError("unavailable", "the self-test found no leader to kill; run it again");
    gap.leaderKilled(performance.now());
    await node.kill();
    this.#log(`node ${node.nodeId}, the leader, killed with SIGKILL after ${pairsWritten} keys`);
    return node;
  }

  async #compare(
    ticket: string,
    node: NodeProcess,
    pairs: readonly KeyValuePair[],
    killedNode: NodeId,
  ): Promise<NodeComparison> {
    const { nodeId } = node;
    const [endpoint] = (await node.running()).addresses;
    return withConnection(this.#host, { ticket, endpoint, deadlineMs: DEADLINE_MS }, async (client) => {
      const startedAtMs = performance.now();
      const found = await readAll(client.store);
      const readMs = performance.now() - startedAtMs;
      const { role } = await client.cluster.getMetrics();
      const differences = countDifferences(pairs, found);
      return { nodeId, role, wasKilled: nodeId === killedNode, keys: found.size, differences, readMs };
    });
  }

  #log(text: string): void {
    const seconds = ((performance.now() - this.#startedAtMs) / 1_000).toFixed(1);
    void this.#host.terminal.errors.write(`${seconds.padStart(5)} s  ${text}\n`);
  }
}

/** The pairs in the form that the importer reads. */
async function* linesOf(pairs: readonly KeyValuePair[]): AsyncGenerator<Line, void, void> {
  let endOffset = 0;
  for (const [position, pair] of pairs.entries()) {
    const bytes = encodeText(formatRecord(pair));
    endOffset += bytes.byteLength + 1;
    yield { kind: "line", number: position + 1, bytes, endOffset };
  }
}
