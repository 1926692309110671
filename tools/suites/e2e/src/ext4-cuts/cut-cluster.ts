/** Three nodes, each on its own ext4 file system, that all lose power at once while clients write. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import { eventually, timeUntil } from "../bounded-wait.ts";
import { NodeProcess, ProcessCluster } from "../process-cluster.ts";
import { assertBatchesBetween, positionOf, type StorePosition } from "../write-batches.ts";
import { LoopDisks } from "./loop-disks.ts";
import { VersionedWrites, type Write } from "./versioned-writes.ts";

const NODE_IDS = [1, 2, 3];
const DOCUMENT = "notes";
const DEADLINE_MS = 60_000;
const FIRST_START_MS_MAX = 500;
const LOAD_MS_MAX = 1_500;
/** The number of log entries after which a node compacts. It is small, because most entries hold a batch of writes. */
const COMPACTION_ENTRIES = 100;
/**
 * These flags make the nodes compact their logs in every round, so that the power cuts also hit flushes, checkpoints
 * and the snapshots that slow nodes get.
 */
const FLAGS = Object.entries({
  "--compaction-entries": COMPACTION_ENTRIES,
  "--compaction-bytes": 1_048_576,
  "--retained-entries-min": 20,
  "--inline-value-bytes-max": 16_384,
  "--blob-grace-ms": 10_000,
}).flatMap(([flag, value]) => [flag, String(value)]);

export interface RoundReport {
  /** The number of acknowledged writes of keys since the first round. The next two fields count the other kinds. */
  readonly keys: number;
  readonly largeValues: number;
  readonly documentValues: number;
  /** The log entries and the revisions that this round has added. One entry with a batch of writes adds several revisions. */
  readonly entryCount: number;
  readonly revisionCount: number;
  readonly wasStartCut: boolean;
  /** The index up to which node 1 has purged its log. */
  readonly purgedIndex: number;
}

export class CutCluster {
  readonly #cluster: ProcessCluster;
  readonly #disks = new LoopDisks();
  readonly #keys = new VersionedWrites({ name: "key", writerCount: 64, keysPerWriter: 100, valueBytes: 700 });
  readonly #large = new VersionedWrites({ name: "large", writerCount: 2, keysPerWriter: 5, valueBytes: 150_000 });
  readonly #notes = new VersionedWrites({ name: "note", writerCount: 3, keysPerWriter: 30, valueBytes: 500 });
  #startMs = 0;

  private constructor(cluster: ProcessCluster) {
    this.#cluster = cluster;
  }

  /** Creates the cluster's folder. The caller must then call `form`, and must call `close` even if that fails. */
  static async create(): Promise<CutCluster> {
    return new CutCluster(await ProcessCluster.create());
  }

  get #nodes(): readonly NodeProcess[] {
    return [...this.#cluster.nodes.values()];
  }

  /** The last lines that each node has logged. */
  get logs(): string {
    return this.#nodes.map(({ nodeId, logLines }) => [`node ${nodeId}:`, ...logLines.slice(-15)].join("\n")).join("\n");
  }

  /**
   * Makes the disks and founds the cluster. The power is cut once during the first start, while the nodes create files.
   */
  async form(seed: number): Promise<void> {
    const { directory, secretFile, nodes } = this.#cluster;
    for (const nodeId of NODE_IDS) {
      const disk = join(directory, `disk-${nodeId}`);
      await this.#disks.add(disk);
      nodes.set(nodeId, new NodeProcess({ nodeId, dataDirectory: join(disk, "data"), secretFile, flags: FLAGS }));
    }
    await this.#cutDuringStart(async () => {
      const isBegun = () => this.#nodes.some(({ options }) => existsSync(options.dataDirectory));
      await eventually(DEADLINE_MS, "a node creates its directory", isBegun);
      await sleep(new SeededRandom(seed).child("first start").below(FIRST_START_MS_MAX));
    });
    await this.#start();
    const first = await this.#connect(1);
    await first.cluster.init(this.#nodes.map(({ record }) => record));
    await (await this.#connect()).documents.create(DOCUMENT);
    await this.#check();
  }

  /** @throws Error if a node does not start, an acknowledged write is lost, replicas differ, or the load had no batches */
  async round(seed: number): Promise<RoundReport> {
    const random = new SeededRandom(seed).child("round");
    const before = await positionOf((await this.#connect()).store);
    await this.#cutUnderLoad(before, random.below(LOAD_MS_MAX), random.child("load"));
    const wasStartCut = seed % 3 === 0;
    // The cut comes after half of the usual start time at the earliest, because until then a node only loads code.
    if (wasStartCut) await this.#cutDuringStart(() => sleep((this.#startMs * random.between(50, 130)) / 100));
    await this.#start();
    const after = await positionOf((await this.#connect()).store);
    const purgedIndex = await this.#check();
    assertBatchesBetween(before, after);
    return {
      entryCount: after.appliedIndex - before.appliedIndex,
      revisionCount: after.revision - before.revision,
      keys: this.#keys.acknowledgedCount,
      largeValues: this.#large.acknowledgedCount,
      documentValues: this.#notes.acknowledgedCount,
      wasStartCut,
      purgedIndex,
    };
  }

  /** Makes the round that is under way fail soon. */
  async interrupt(): Promise<void> {
    await this.#cluster.disconnectAll();
  }

  async close(): Promise<void> {
    await this.#kill();
    await this.#disks.unmount();
    await this.#cluster.close();
  }

  async #cutUnderLoad(start: StorePosition, afterMs: number, random: SeededRandom): Promise<void> {
    const { store } = await this.#connect();
    const document = (await this.#connect(random.pick(NODE_IDS))).documents.open(DOCUMENT);
    const writeKey: Write = (key, value) =>
      value === undefined ? store.write({ kind: "delete", key }) : store.write({ kind: "set", key, value });
    const writeLarge: Write = (key, source) =>
      source === undefined ? writeKey(key, source) : store.putStream({ key, source });
    const writeNote: Write = (key, value) => (value === undefined ? document.delete(key) : document.put(key, value));
    const all = [this.#keys, this.#large, this.#notes];
    const before = all.map((writes) => writes.acknowledgedCount);
    let isCut = false;
    const load = Promise.all([
      this.#keys.run(writeKey, random.child("keys"), () => isCut),
      this.#large.run(writeLarge, random.child("large"), () => isCut),
      this.#notes.run(writeNote, random.child("notes"), () => isCut),
    ]);
    try {
      const isLoaded = async () =>
        isCut ||
        (all.every(({ acknowledgedCount }, at) => acknowledgedCount > (before[at] ?? 0)) &&
          (await positionOf(store)).appliedIndex > start.appliedIndex + COMPACTION_ENTRIES);
      await Promise.race([load, timeUntil(DEADLINE_MS, "writes of every kind", isLoaded).then(() => sleep(afterMs))]);
    } finally {
      isCut = true;
    }
    await this.#cut();
    await this.#cluster.disconnectAll();
    await load;
    await this.#disks.restorePower();
  }

  async #cutDuringStart(untilCut: () => Promise<void>): Promise<void> {
    // These starts may fail, because the power is cut during them. The starts after the cut must succeed.
    const starts = Promise.allSettled(this.#nodes.map((node) => node.start()));
    await untilCut();
    await this.#cut();
    await starts;
    await this.#kill();
    await this.#disks.restorePower();
  }

  async #cut(): Promise<void> {
    await this.#disks.cutPower();
    await this.#kill();
  }

  async #kill(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.kill()));
  }

  async #start(): Promise<void> {
    const beganMs = performance.now();
    const starts = await Promise.allSettled(this.#nodes.map((node) => node.start()));
    for (const start of starts) if (start.status === "rejected") throw new Error(String(start.reason));
    this.#startMs = performance.now() - beganMs;
  }

  #connect(nodeId?: number): Promise<AspenClient> {
    const endpoint = nodeId === undefined ? {} : { endpoint: this.#cluster.node(nodeId).address };
    return this.#cluster.connect({ ...endpoint, deadlineMs: DEADLINE_MS });
  }

  /** @returns the index up to which node 1 has purged its log */
  async #check(): Promise<number> {
    const replicas = await Promise.all(NODE_IDS.map((nodeId) => this.#checkNode(nodeId)));
    if (!replicas.every((replica) => isDeepStrictEqual(replica, replicas[0]))) throw new Error("the replicas differ");
    const { purgedLogId } = await (await this.#connect(1)).cluster.getMetrics();
    await this.#cluster.disconnectAll();
    return purgedLogId.index;
  }

  /**
   * Checks that the node has every acknowledged write, and returns its keys and notes for comparison with the others.
   */
  async #checkNode(nodeId: number): Promise<unknown> {
    const where = `node ${nodeId}`;
    const entries = await this.#cluster.entriesAt(nodeId);
    const values = new Map(entries.map(({ key, value }) => [key, value]));
    for (const key of this.#keys.keys) this.#keys.check(key, values.get(key), where);
    const { store, documents } = await this.#connect(nodeId);
    for (const key of this.#large.keys) this.#large.check(key, (await store.get({ key })).entry?.value, where);
    const document = documents.open(DOCUMENT);
    await timeUntil(DEADLINE_MS, `${where} gets the document from both other nodes`, async () => {
      return (await document.synchronize()).equalPeers >= NODE_IDS.length - 1;
    });
    const notes = new Map((await document.list({ limit: 1_000 })).values.map(({ key, value }) => [key, value]));
    for (const key of this.#notes.keys) this.#notes.check(key, notes.get(key), where);
    return { entries, notes };
  }
}
