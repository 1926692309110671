import { join } from "node:path";
import type { KeyValueStore, Watch } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { within } from "../src/bounded-wait.ts";
import { CountingWriter } from "../src/counting-writer.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";
import { sharesEntries, writeInOneTurn } from "../src/write-batches.ts";

const NODES: readonly NodeId[] = [1, 2, 3];
const COUNTER = "counter";
const TURNS = "turns";
const WRITES_BETWEEN_STEPS = 30;
const WATCH_MS_MAX = 60_000;
/**
 * The flags for read leases that nodes get during the upgrade, so that the nodes have different settings for a while.
 */
const LEASES = {
  before: ["--lease-drift-ms", "50"],
  disabled: ["--lease-drift-ms", "off"],
  impatient: ["--lease-drift-ms", "50", "--election-ms-min", "400", "--election-ms-max", "800"],
  patient: ["--lease-drift-ms", "20", "--election-ms-min", "2000", "--election-ms-max", "4000"],
} as const;

/**
 * Keeps reading the writer's counter with the consistency `lease`. A value is stale if it is below the count that was
 * acknowledged before the read began.
 */
class LeaseReader {
  readonly errors: unknown[] = [];
  readonly stale: string[] = [];
  count = 0;
  #isStopping = false;
  #running: Promise<void> = Promise.resolve();

  start(store: KeyValueStore, writer: CountingWriter): void {
    this.#running = this.#run(store, writer);
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
  }

  async #run(store: KeyValueStore, writer: CountingWriter): Promise<void> {
    while (!this.#isStopping && this.errors.length === 0) {
      const { acknowledged } = writer;
      try {
        const value = counterOf((await store.get({ key: COUNTER, consistency: "lease" })).entry);
        this.count += 1;
        if (value < acknowledged) this.stale.push(`${value} after ${acknowledged}`);
      } catch (error) {
        this.errors.push(error);
      }
    }
  }
}

/** Keeps making groups of concurrent writes. The returned function stops that, and rejects if a write has failed. */
function keepWritingInTurns(store: KeyValueStore): () => Promise<void> {
  let isStopping = false;
  const running = (async () => {
    while (!isStopping) await writeInOneTurn(store, TURNS);
  })();
  const ended = Promise.allSettled([running]);
  return async () => {
    isStopping = true;
    await ended;
    await running;
  };
}

function counterOf(entry: { readonly value: Uint8Array } | undefined): number {
  return Number(new TextDecoder().decode(entry?.value));
}

/** Collects the counter's values from a watch, until the value that `last()` returns has arrived. */
async function follow(watch: Watch, last: () => number | undefined): Promise<readonly number[]> {
  const seen: number[] = [];
  for await (const { changes } of watch) {
    for (const change of changes) if (change.kind === "put") seen.push(counterOf(change.entry));
    if (seen.at(-1) === last()) break;
  }
  return seen;
}

export async function describeRollingUpgrade(release: EarlierRelease): Promise<void> {
  const name = `a cluster of release ${release.version} (commit ${release.commit.slice(0, 8)}), replaced node by node`;
  describe.runIf(await hasRelease(release))(name, () => {
    defineTests(release);
  });
}

function defineTests(release: EarlierRelease): void {
  let cluster: ProcessCluster;

  beforeAll(async () => {
    const { node } = await installRelease(release);
    cluster = await ProcessCluster.form(NODES.length, LEASES.before, [], node);
  }, 900_000);

  afterAll(async () => {
    await cluster?.close();
  }, 60_000);

  /** Restarts a node from the current sources, with the same address and data. */
  async function replace(nodeId: NodeId, flags: readonly string[]): Promise<void> {
    const before = cluster.nodes.get(nodeId);
    await before?.stop();
    const node = new NodeProcess({
      nodeId,
      dataDirectory: join(cluster.directory, String(nodeId)),
      secretFile: cluster.secretFile,
      flags,
      ...(before?.listen === undefined ? {} : { listen: before.listen }),
    });
    cluster.nodes.set(nodeId, node);
    await node.start();
  }

  /**
   * Runs the steps while clients write, read and watch. No client may see an error, a lost write, a stale read, or a
   * repeated or missing change.
   */
  async function expectNoTrace(steps: readonly (() => Promise<void>)[]): Promise<void> {
    const connect = async (): Promise<KeyValueStore> => (await cluster.connect({ deadlineMs: 60_000 })).store;
    const end: { count: number | undefined } = { count: undefined };
    const watch = await (await connect()).watch({ filter: { kind: "key", key: COUNTER } });
    const following = follow(watch, () => end.count);
    const writer = new CountingWriter(await connect(), COUNTER);
    const reader = new LeaseReader();
    await writer.start();
    reader.start(await connect(), writer);
    const stopTurns = keepWritingInTurns(await connect());
    await writer.advancedBy(WRITES_BETWEEN_STEPS);
    for (const step of steps) {
      await step();
      await writer.advancedBy(WRITES_BETWEEN_STEPS);
    }
    await stopTurns();
    await reader.stop();
    const { acknowledged, errors } = await writer.stop();
    // The value -1 is written to end the watch, because the watch may already have delivered the last real count.
    end.count = -1;
    await (await connect()).write({ kind: "set", key: COUNTER, value: new TextEncoder().encode("-1") });
    const seen = await within(WATCH_MS_MAX, "the watch delivers every change", following);
    expect({ errors, readErrors: reader.errors, stale: reader.stale }).toEqual({
      errors: [],
      readErrors: [],
      stale: [],
    });
    expect(reader.count).toBeGreaterThan(0);
    expect(seen).toEqual([...Array.from({ length: acknowledged + 1 }, (_, count) => count), -1]);
    await cluster.disconnectAll();
    const states = await Promise.all(NODES.map((nodeId) => cluster.entriesAt(nodeId)));
    const counters = states.map((entries) => entries.filter(({ key }) => !key.startsWith(TURNS)).map(counterOf));
    expect(counters).toEqual(NODES.map(() => [-1]));
    expect(states).toEqual(NODES.map(() => states[0]));
  }

  async function expectBatches(): Promise<void> {
    const client = await cluster.connect({ deadlineMs: 60_000 });
    await expect.poll(() => sharesEntries(client, `${TURNS}/probe`), { timeout: 60_000 }).toBe(true);
  }

  test("callers notice nothing, while lease settings change as well", async () => {
    await expectNoTrace([
      () => replace(1, LEASES.disabled),
      () => replace(2, LEASES.impatient),
      () => replace(3, LEASES.patient),
      expectBatches,
      () => replace(1, LEASES.before),
      () => replace(2, LEASES.disabled),
    ]);
  }, 600_000);
}
