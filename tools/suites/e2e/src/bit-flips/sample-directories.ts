/** Makes the data directories in which bits are flipped, with a real node. */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import type { ClusterSecret } from "@aspenjs/protocol";
import { timeUntil } from "../bounded-wait.ts";
import { ProcessCluster } from "../process-cluster.ts";
import { assertBatchesBetween, positionOf } from "../write-batches.ts";

export interface Sample {
  readonly name: "stopped" | "killed";
  readonly directory: string;
  readonly secret: ClusterSecret;
  /** The keys whose writes were acknowledged just before the node ended. */
  readonly lastKeys: readonly string[];
}

export const KEY_COUNT = 2_000;
export const PHASE_COUNT = 3;
export const DOCUMENT = "notes";
export const HOUR_MS = 3_600_000;
const DEADLINE = { deadlineMs: 60_000 };

/** Returns a key that is long enough for SQLite's index of the keys to need interior pages. */
export function keyOf(number: number): string {
  return `k/${String(number).padStart(5, "0")}/of-a-sample-directory`;
}

/**
 * Makes two data directories: one of a node after an orderly stop, and one of that node after it was killed under load.
 */
export async function makeSamples(root: string, random: SeededRandom): Promise<readonly Sample[]> {
  const cluster = await ProcessCluster.form(1, ["--inline-value-bytes-max", "32768"]);
  try {
    const node = cluster.node(1);
    const keep = async (name: Sample["name"], lastKeys: readonly string[]): Promise<Sample> => {
      await cluster.disconnectAll();
      await cp(node.options.dataDirectory, join(root, name), { recursive: true });
      return { name, directory: join(root, name), secret: cluster.secret, lastKeys };
    };
    let client = await cluster.connect(DEADLINE);
    await client.documents.create(DOCUMENT);
    await fill(client, 0, random);
    await node.stop();
    const stopped = await keep("stopped", []);

    await node.start();
    client = await cluster.connect(DEADLINE);
    await fill(client, 1, random);
    // The query forces a flush, which puts the writes so far into SQLite's WAL. The next writes are only in the Raft
    // log.
    await client.sql.query({ sql: "SELECT count(*) FROM kv" }, { deadlineMs: 30_000 });
    await fill(client, 2, random);
    return [stopped, await keep("killed", await killUnderLoad(client, () => node.kill(), cluster))];
  } finally {
    await cluster.close();
  }
}

async function fill(client: AspenClient, phase: number, random: SeededRandom): Promise<void> {
  const { store } = client;
  const numbers = Array.from({ length: KEY_COUNT }, (_item, number) => number);
  // Only keys with even numbers are written, so that reads also ask for keys that do not exist.
  const keys = numbers.filter((number) => number % 2 === 0 && (phase === 0 || random.below(4) === 0)).map(keyOf);
  for (let at = 0; at < keys.length; at += 100) {
    const pairs = keys.slice(at, at + 100).map((key) => ({ key, value: random.bytes(random.between(1, 60)) }));
    await store.write({ kind: "setMulti", pairs });
  }
  // Small entries give the log many frames, and so many frame headers.
  for (let count = 0; count < 40; count += 1) {
    await store.write({ kind: "delete", key: random.pick(keys) });
    await store.write({ kind: "set", key: random.pick(keys), value: random.bytes(8) });
  }
  const beforeBatches = await positionOf(store);
  for (let count = 0; count < 10; count += 1) {
    const sets = Array.from({ length: 8 }, () => ({ key: random.pick(keys), value: random.bytes(8) }));
    await Promise.all([
      store.write({ kind: "delete", key: random.pick(keys) }),
      ...sets.map((set) => store.write({ kind: "set", ...set })),
    ]);
  }
  assertBatchesBetween(beforeBatches, await positionOf(store));
  const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: (100 + phase) * HOUR_MS });
  for (const name of ["a", "b", "c"]) {
    await store.write({ kind: "set", key: `k/leased/${phase}/${name}`, value: random.bytes(8), leaseId });
  }
  await store.write({ kind: "set", key: `k/expiring/${phase}`, value: random.bytes(8), ttlMs: 50 * HOUR_MS });
  await store.write({ kind: "set", key: `k/overflowing/${phase}`, value: random.bytes(20_000) });
  await store.putStream({ key: `large/${phase}`, source: random.bytes(100_000) });
  const document = client.documents.open(DOCUMENT);
  const notes = Array.from({ length: phase === 0 ? 150 : 20 }, (_item, number) => `note/${number}`);
  await document.write(notes.map((key) => ({ kind: "put", key, value: random.bytes(40) })));
  await document.delete(`note/${30 + phase}`);
  await document.put(`long/${phase}`, random.bytes(50_000));
  if (phase === 0) await client.cluster.triggerSnapshot();
}

/** @returns the keys whose writes were acknowledged */
async function killUnderLoad(
  { store }: AspenClient,
  kill: () => Promise<void>,
  cluster: ProcessCluster,
): Promise<readonly string[]> {
  const acknowledged: string[] = [];
  const writers = Array.from({ length: 8 }, async (_item, writer) => {
    for (let number = 0; number < 1_000; number += 1) {
      const key = `load/${writer}/${number}`;
      await store.write({ kind: "set", key, value: new TextEncoder().encode(key) });
      acknowledged.push(key);
    }
  });
  // The writes that are under way at the kill fail.
  const ended = Promise.allSettled(writers);
  await timeUntil(DEADLINE.deadlineMs, "writes are acknowledged", async () => acknowledged.length >= 100);
  await kill();
  await cluster.disconnectAll();
  await ended;
  return acknowledged.slice(-1_000);
}
