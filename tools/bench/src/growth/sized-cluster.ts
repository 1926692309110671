import { limits } from "@aspenjs/api";
import { ProcessCluster } from "@aspenjs/e2e/process-cluster";
import type { Point } from "../point.ts";

type Client = Awaited<ReturnType<ProcessCluster["connect"]>>;

export interface Cost {
  readonly seconds: number;
  /** The CPU time of all nodes. */
  readonly cpuUs: number;
}

/** As many as one command can delete, so that their import can be repeated. */
export const FEW_KEYS = limits.changedKeysMax;
const PAIRS_PER_WRITE = 500;
const IMPORTERS = 8;
const VALUE = new Uint8Array(256).fill(120);
/** A prime number, so that every key gets its turn once, far from the one before. */
const STRIDE = 7_368_787;
const CATCH_UP_MS_MAX = 600_000;
const RESTARTED_NODE = 3;

/** Three nodes, and the loads of the growth benchmark on the keys that were imported last. */
export class SizedCluster {
  readonly #cluster: ProcessCluster;
  readonly #client: Client;
  /** One for each node. */
  readonly #pinned: readonly Client[];
  #keys = 0;

  private constructor(cluster: ProcessCluster, client: Client, pinned: readonly Client[]) {
    this.#cluster = cluster;
    this.#client = client;
    this.#pinned = pinned;
  }

  /** Runs the task on a new cluster, and removes the cluster afterwards. */
  static async run<Result>(task: (cluster: SizedCluster) => Promise<Result>): Promise<Result> {
    const cluster = await ProcessCluster.form(3);
    try {
      const client = await cluster.connect({ deadlineMs: 60_000 });
      const pinned = [...cluster.nodes.values()].map(({ address }) => {
        return cluster.connect({ endpoint: address, deadlineMs: CATCH_UP_MS_MAX });
      });
      return await task(new SizedCluster(cluster, client, await Promise.all(pinned)));
    } finally {
      await cluster.close();
    }
  }

  /** Into an empty cluster. Resolves when all nodes have applied the keys. */
  import(keys: number): Promise<Cost> {
    this.#keys = keys;
    return this.#costOf(() => this.#importKeys(keys));
  }

  /** Up to `FEW_KEYS`. */
  async deleteAll(): Promise<void> {
    this.#keys = 0;
    await this.#client.store.write({ kind: "deleteRange", range: { kind: "prefix", prefix: "k/" } });
    await this.#awaitAllNodes();
  }

  /** By SQL on every node, which first brings all keys into its SQLite file. */
  count(): Promise<Cost> {
    const countAt = async ({ sql }: Client): Promise<void> => {
      const { rows } = await sql.query({ sql: "SELECT count(*) FROM kv" }, { deadlineMs: 30_000 });
      if (rows[0]?.[0] !== this.#keys) throw new Error(`a node has ${String(rows[0]?.[0])} of ${this.#keys} keys`);
    };
    return this.#costOf(() => Promise.all(this.#pinned.map(countAt)));
  }

  /** @returns how many operations on random keys ended in time */
  async load(mode: Point["mode"], callers: number, durationMs: number): Promise<number> {
    const { store } = this.#client;
    const endMs = performance.now() + durationMs;
    let count = 0;
    const caller = async (): Promise<void> => {
      while (performance.now() < endMs) {
        const key = keyAt(Math.floor(Math.random() * this.#keys));
        await (mode === "put" ? store.write({ kind: "set", key, value: VALUE }) : store.get({ key }));
        if (performance.now() < endMs) count += 1;
      }
    };
    await Promise.all(Array.from({ length: callers }, caller));
    return count;
  }

  /** Ends a node. @returns the time from its start until it answers from a state that has everything committed */
  async restartSeconds(ending: "kill" | "stop"): Promise<number> {
    const node = this.#cluster.node(RESTARTED_NODE);
    await node[ending]();
    return secondsOf(async () => {
      await node.start();
      const client = await this.#cluster.connect({ endpoint: node.address, deadlineMs: CATCH_UP_MS_MAX });
      await client.store.get({ key: keyAt(0) });
      await this.#cluster.disconnect(client);
    });
  }

  async cpuUs(): Promise<number> {
    const micros = await Promise.all([...this.#cluster.nodes.values()].map((node) => node.cpuMicros()));
    return micros.reduce((sum, each) => sum + each, 0);
  }

  async #costOf(task: () => Promise<unknown>): Promise<Cost> {
    const cpuBeforeUs = await this.cpuUs();
    const seconds = await secondsOf(task);
    return { seconds, cpuUs: (await this.cpuUs()) - cpuBeforeUs };
  }

  async #importKeys(keys: number): Promise<void> {
    let next = 0;
    const importer = async (): Promise<void> => {
      while (next < keys) {
        const first = next;
        next += PAIRS_PER_WRITE;
        const pairs = Array.from({ length: Math.min(PAIRS_PER_WRITE, keys - first) }, (_, offset) => {
          return { key: keyAt(((first + offset) * STRIDE) % keys), value: VALUE };
        });
        await this.#client.store.write({ kind: "setMulti", pairs });
      }
    };
    await Promise.all(Array.from({ length: IMPORTERS }, importer));
    // Followers may be many seconds behind with applying. That work belongs to the import, not to the next phase.
    await this.#awaitAllNodes();
  }

  async #awaitAllNodes(): Promise<void> {
    await Promise.all(this.#pinned.map(({ store }) => store.get({ key: keyAt(0) })));
  }
}

async function secondsOf(task: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await task();
  return (performance.now() - startMs) / 1_000;
}

function keyAt(position: number): string {
  return `k/${String(position).padStart(8, "0")}`;
}
