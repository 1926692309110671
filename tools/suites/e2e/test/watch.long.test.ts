import { setTimeout as sleep } from "node:timers/promises";
import type { Watch } from "@aspenjs/kv";
import { searchMs } from "@aspenjs/seeds";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CountingWriter } from "../src/counting-writer.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const KILLS_MIN = 4;
const COUNTER = "counter";
const WRITES_BETWEEN_KILLS = 40;
const RESTART_MS = 100;

const textDecoder = new TextDecoder();

let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
}, 180_000);

afterAll(async () => {
  await cluster.close();
}, 60_000);

/** The successive values of the counter, up to `last`. */
async function follow(watch: Watch, last: () => number | undefined): Promise<number[]> {
  const seen: number[] = [];
  for await (const { changes } of watch) {
    for (const change of changes) {
      expect(change.kind).toBe("put");
      if (change.kind === "put") seen.push(Number(textDecoder.decode(change.entry.value)));
    }
    // A progress notice may come before the first write.
    if (seen.length > 0 && seen.at(-1) === last()) break;
  }
  return seen;
}

test("watchers miss nothing and receive nothing twice while nodes are killed, leaders among them", async () => {
  const client = await cluster.connect({ deadlineMs: 60_000 });
  const filters = [
    { kind: "key", key: COUNTER },
    { kind: "prefix", prefix: "count" },
    { kind: "range", start: "c", end: "d" },
  ] as const;
  const followers = await Promise.all(
    filters.map(async (filter) => {
      const { store } = await cluster.connect({ deadlineMs: 60_000 });
      return store.watch({ filter, progressEveryMs: 500 });
    }),
  );
  const end: { count: number | undefined } = { count: undefined };
  const following = followers.map((watch) => follow(watch, () => end.count));
  const writer = new CountingWriter(client.store, COUNTER);
  await writer.start();
  const endsAtMs = performance.now() + searchMs;
  let kills = 0;
  for (; kills < KILLS_MIN || performance.now() < endsAtMs; kills += 1) {
    await writer.advancedBy(WRITES_BETWEEN_KILLS);
    const node = kills % 2 === 0 ? await cluster.leader(client) : cluster.node(1 + ((kills >> 1) % 3));
    await node.kill();
    await writer.advancedBy(WRITES_BETWEEN_KILLS);
    await sleep(RESTART_MS);
    await node.start();
  }
  const { acknowledged, errors } = await writer.stop();
  expect(errors).toEqual([]);
  end.count = acknowledged;
  await client.store.write({ kind: "set", key: COUNTER, value: new TextEncoder().encode(String(acknowledged)) });
  const expected = [...Array.from({ length: acknowledged + 1 }, (_, count) => count), acknowledged];
  for (const seen of await Promise.all(following)) {
    // The last value was written twice; a watcher may stop after the first of them.
    expect(seen).toEqual(expected.slice(0, Math.max(seen.length, acknowledged + 1)));
  }
  // Every node can replay the history from its beginning.
  for (const nodeId of [1, 2, 3]) {
    const { store } = await cluster.connect({ endpoint: cluster.node(nodeId).address, deadlineMs: 60_000 });
    const watch = await store.watch({ filter: { kind: "key", key: COUNTER }, fromRevision: 1 });
    expect(await follow(watch, () => acknowledged)).toEqual(expected.slice(0, acknowledged + 1));
  }
}, 300_000);
