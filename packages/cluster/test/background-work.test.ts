/** Each kind of background work goes through the share of its node, whose own tests show how long it then rests. */
import { readBackup } from "@aspenjs/protocol";
import { sleep } from "@aspenjs/runtime/internal";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { BackgroundShare } from "../src/tasks/background-share.ts";
import { MemoryCluster } from "./memory-cluster.ts";

const SNAPSHOT_CHUNK_BYTES = 256 * 1_024;

let cluster: MemoryCluster;

async function fill(prefix: string, thousands: number, fields = {}): Promise<void> {
  const value = new Uint8Array(400);
  for (let thousand = 0; thousand < thousands; thousand += 1) {
    const success = Array.from({ length: 1_000 }, (_, at) => ({
      kind: "set",
      key: `${prefix}${thousand}/${at}`,
      value,
      ...fields,
    }));
    await cluster.node(1).store.write({ kind: "transaction", compares: [], success, failure: [] });
  }
}

/** Returns the list to which each slice from now on adds its result. */
function recordSlices(): unknown[] {
  const results: unknown[] = [];
  vi.spyOn(BackgroundShare.prototype, "run").mockImplementation(async (slice) => {
    const result = await slice();
    results.push(result);
    return result;
  });
  return results;
}

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(async () => {
  await cluster.close();
  vi.restoreAllMocks();
});

test("KK6: each part of a backup is made in a slice", async () => {
  await cluster.form(1);
  await fill("k/", 3, { ttlMs: 86_400_000 });
  const client = await cluster.connect();
  const slices = recordSlices();
  const items = await Array.fromAsync(readBackup(client.backup()));
  const parts = items.filter(({ kind }) => kind === "entries" || kind === "leases");
  expect(parts.map(({ kind }) => kind)).toEqual(["entries", "entries", "entries"]);
  expect(slices.filter(({ done }) => done === false)).toHaveLength(parts.length);
});

test("each chunk of a snapshot is sent in a slice, and stored in another", async () => {
  await cluster.formWith({ config: { compactionEntries: 1, retainedEntriesMin: 0 } }, 1);
  await fill("k/", 2);
  await cluster.node(1).controller.triggerSnapshot();
  await cluster.startNode(2);
  const slices = recordSlices();
  await cluster.node(1).controller.addLearner(cluster.records([2])[0]);
  await cluster.eventually(async () => {
    expect((await cluster.node(2).store.get({ key: "k/1/999", consistency: "stale" })).entry).toBeDefined();
  });
  const sentBytes = slices.filter((result) => typeof result === "number");
  expect(sentBytes.slice(0, 3)).toEqual([SNAPSHOT_CHUNK_BYTES, SNAPSHOT_CHUNK_BYTES, SNAPSHOT_CHUNK_BYTES]);
  expect(slices).toHaveLength(2 * sentBytes.length);
});

test("each step of deletePrefix is a slice, and the deletion of a small range is none", async () => {
  await cluster.form(1);
  await fill("k/", 11);
  const client = await cluster.connect();
  await client.put("small/a", "");
  const restMs = 1_000;
  vi.spyOn(BackgroundShare.prototype, "runRequest").mockImplementation(async (request, isSlice) => {
    const result = await request();
    if (isSlice(result)) await sleep(cluster.clock, restMs);
    return result;
  });
  const restsOf = async (prefix: string): Promise<number> => {
    const startMs = cluster.clock.nowMs();
    await client.deletePrefix(prefix);
    return Math.floor((cluster.clock.nowMs() - startMs) / restMs);
  };
  expect([await restsOf("small/"), await restsOf("k/")]).toEqual([0, 11]);
});
