import type { AspenClient } from "@aspenjs/client";
import { limits } from "@aspenjs/kv";
import { AspenCluster } from "../harness/aspen-cluster.ts";
import { callFor, inBatches } from "../harness/callers.ts";
import type { Mode } from "../harness/load.ts";
import { costOf, cpuUsOf, secondsOf, type Cost } from "../harness/process-usage.ts";

/** The key count of a small cluster. One command can delete this many keys, so that their import can be repeated. */
export const FEW_KEYS = limits.changedKeysMax;
const PAIRS_PER_WRITE = 500;
const IMPORTERS = 8;
const VALUE = new Uint8Array(256).fill(120);
/** The step between imported keys. It is a large prime, so that each key is written once, far from the one before. */
const STRIDE = 7_368_787;
const CATCH_UP_MS_MAX = 600_000;
const RESTARTED_NODE = 3;

/** Three nodes, and the loads of the growth benchmark on the keys that were imported last. */
export class SizedCluster {
  readonly #cluster: AspenCluster;
  readonly #client: AspenClient;
  /** One client for each node, which talks only to that node. */
  readonly #pinned: readonly AspenClient[];
  #keys = 0;

  private constructor(cluster: AspenCluster, client: AspenClient, pinned: readonly AspenClient[]) {
    this.#cluster = cluster;
    this.#client = client;
    this.#pinned = pinned;
  }

  static async start(): Promise<SizedCluster> {
    const cluster = await AspenCluster.start();
    const client = await cluster.connect(60_000);
    const pinned = await Promise.all(cluster.nodes.map((node) => cluster.connect(CATCH_UP_MS_MAX, node)));
    return new SizedCluster(cluster, client, pinned);
  }

  /** Imports keys into the empty cluster, and resolves when all nodes have applied them. */
  import(keys: number): Promise<Cost> {
    this.#keys = keys;
    return costOf(this.#cluster.pids, () => this.#importKeys(keys));
  }

  /** Deletes all keys with one command, which works for up to `FEW_KEYS` keys. */
  async deleteAll(): Promise<void> {
    this.#keys = 0;
    await this.#client.store.write({ kind: "deleteRange", range: { kind: "prefix", prefix: "k/" } });
    await this.#awaitAllNodes();
  }

  /** Counts the keys by SQL on every node, which makes each node first write all keys into its SQLite file. */
  count(): Promise<Cost> {
    const countAt = async ({ sql }: AspenClient): Promise<void> => {
      const { rows } = await sql.query({ sql: "SELECT count(*) FROM kv" }, { deadlineMs: 30_000 });
      if (rows[0]?.[0] !== this.#keys) throw new Error(`a node has ${String(rows[0]?.[0])} of ${this.#keys} keys`);
    };
    return costOf(this.#cluster.pids, () => Promise.all(this.#pinned.map(countAt)));
  }

  /** @returns how many operations on random keys ended in time */
  async load(mode: Mode, callers: number, durationMs: number): Promise<number> {
    const { store } = this.#client;
    const { count } = await callFor(callers, durationMs, () => {
      const key = keyAt(Math.floor(Math.random() * this.#keys));
      return mode === "put" ? store.write({ kind: "set", key, value: VALUE }) : store.get({ key });
    });
    // The last operation of each caller ends after the time is over.
    return count - callers;
  }

  /** Ends a node. @returns the time from its start until it answers from a state that has everything committed */
  async restartSeconds(ending: "kill" | "stop"): Promise<number> {
    const node = this.#cluster.processes.node(RESTARTED_NODE);
    await node[ending]();
    return secondsOf(async () => {
      await node.start();
      const client = await this.#cluster.connect(CATCH_UP_MS_MAX, node);
      await client.store.get({ key: keyAt(0) });
      await this.#cluster.processes.disconnect(client);
    });
  }

  cpuUs(): number {
    return cpuUsOf(this.#cluster.pids);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cluster.stop();
  }

  async #importKeys(keys: number): Promise<void> {
    await inBatches({ count: keys, size: PAIRS_PER_WRITE, callers: IMPORTERS }, (positions) => {
      const pairs = positions.map((position) => ({ key: keyAt((position * STRIDE) % keys), value: VALUE }));
      return this.#client.store.write({ kind: "setMulti", pairs });
    });
    // Followers may be many seconds behind with applying. That work belongs to the import, not to the next phase.
    await this.#awaitAllNodes();
  }

  async #awaitAllNodes(): Promise<void> {
    await Promise.all(this.#pinned.map(({ store }) => store.get({ key: keyAt(0) })));
  }
}

function keyAt(position: number): string {
  return `k/${String(position).padStart(8, "0")}`;
}
