/** Counts the syncs and round trips for which calls wait in sequence, at the leader and at a follower of three. */
import type { AspenClient } from "@aspenjs/client";
import { afterEach, describe, expect, test } from "vitest";
import { LEADER, ROUND_TRIP_MS, SlowCluster } from "./slow-cluster.ts";

const SYNC_MS = 5;
let cluster: SlowCluster;
afterEach(() => cluster.close());

/** Returns a client at each of these nodes, which has already opened its session. */
async function start(syncMs: number, ...nodeIds: number[]): Promise<AspenClient[]> {
  cluster = new SlowCluster();
  await cluster.start(syncMs);
  const clients = await Promise.all(nodeIds.map((nodeId) => cluster.instance(nodeId)));
  for (const client of clients) await client.put("a", "1");
  return clients;
}

const together = (length: number, call: (caller: number) => Promise<unknown>) =>
  Promise.all(Array.from({ length }, (_, caller) => call(caller)));

async function whenQuiet(call: () => Promise<unknown>): Promise<number> {
  await cluster.pass(30);
  return cluster.durationMsOf(call);
}

/** Matches a duration despite the rounding of fractions of milliseconds. */
const about = (durationMs: number) => expect.closeTo(durationMs);
const medianOf = (numbers: number[]) => numbers.toSorted((left, right) => left - right)[numbers.length >> 1];

describe.each([
  { place: "the leader", nodeId: LEADER, trips: 1 },
  { place: "a follower", nodeId: 2, trips: 2 },
])("at $place, where a write needs one sync and $trips round trips", ({ nodeId, trips }) => {
  const writeMs = SYNC_MS + trips * ROUND_TRIP_MS;

  test("puts wait for one write, and gets for one round trip", async () => {
    const [aspen] = await start(SYNC_MS, nodeId);
    expect({
      put: await whenQuiet(() => aspen.put("a", "2")),
      getAfterPut: await cluster.durationMsOf(() => aspen.get("a")),
      puts: await whenQuiet(() => together(64, (caller) => aspen.put(`${caller}`, "1"))),
      gets: await whenQuiet(() => together(64, (caller) => aspen.get(`${caller}`))),
    }).toEqual({
      put: about(writeMs),
      getAfterPut: about(ROUND_TRIP_MS),
      puts: about(writeMs),
      gets: about(ROUND_TRIP_MS),
    });
  });

  test("each step of a lock waits for one write, and the first lock also for its lease", async () => {
    const [aspen, other] = await start(SYNC_MS, nodeId, 3);
    let hold;
    const lockAt = async (client: AspenClient) => (hold = await client.lock("a"));
    expect(await whenQuiet(() => lockAt(aspen))).toBeCloseTo(2 * writeMs);
    expect(await whenQuiet(() => hold.release())).toBeCloseTo(writeMs);
    expect(await whenQuiet(() => lockAt(aspen))).toBeCloseTo(writeMs);
    const own = lockAt(aspen);
    expect(await whenQuiet(() => Promise.all([hold.release(), own]))).toBeCloseTo(writeMs);
    // The news of a commit takes half a round trip to another instance, as the response does to a follower.
    const foreign = lockAt(other);
    const newsMs = nodeId === LEADER ? ROUND_TRIP_MS / 2 : 0;
    expect(await whenQuiet(() => Promise.all([hold.release(), foreign]))).toBeCloseTo(writeMs + newsMs);
  });

  test("a job starts after two writes, and the next one after one more", async () => {
    const [aspen] = await start(SYNC_MS, nodeId);
    const queue = aspen.queue("jobs");
    const startsMs: number[] = [];
    queue.work(() => void startsMs.push(cluster.clock.nowMs()));
    await cluster.pass(200);
    const addedMs = cluster.clock.nowMs();
    await together(9, (job) => queue.add(job));
    await cluster.eventually(() => expect(startsMs).toHaveLength(9));
    expect(startsMs[0] - addedMs).toBeCloseTo(2 * writeMs);
    expect(medianOf(startsMs.slice(1).map((startMs, job) => startMs - startsMs[job]))).toBeCloseTo(writeMs);
  });

  test.each([1.5, 5, 20])("gets do not wait for the syncs of %d ms of other writes", async (syncMs) => {
    const [aspen, writer] = await start(syncMs, nodeId, LEADER);
    const writing = (async () => {
      for (let round = 0; round < 15; round += 1) await writer.put("b", "1");
    })();
    for (let round = 0; round < 20; round += 1) {
      expect(await cluster.durationMsOf(() => aspen.get("a"))).toBeCloseTo(ROUND_TRIP_MS);
    }
    await writing;
  });
});

test.each([
  { syncMs: 5, nodeIds: [2], trips: 2 },
  { syncMs: 5, nodeIds: [LEADER, 2, 3], trips: 2 },
  { syncMs: 20, nodeIds: [LEADER], trips: 1 },
  { syncMs: 20, nodeIds: [LEADER, 2, 3], trips: 2 },
])("callers at $nodeIds that start apart come to share one sync of $syncMs ms", async ({ syncMs, nodeIds, trips }) => {
  const clients = await start(syncMs, ...nodeIds);
  const durationsMs: number[] = [];
  await together(11, async (caller) => {
    await cluster.pass(caller);
    const put = () => clients[caller % clients.length].put(`${caller}`, "1");
    for (let round = 0; round < 30; round += 1) durationsMs.push(await cluster.durationMsOf(put));
  });
  expect(medianOf(durationsMs)).toBeCloseTo(syncMs + trips * ROUND_TRIP_MS);
});

test("independent puts wait for the write under way and their own, and not for further callers", async () => {
  const [aspen] = await start(20, LEADER);
  const puts: Promise<number>[] = [];
  for (let count = 0; count < 100; count += 1) {
    puts.push(cluster.durationMsOf(() => aspen.put(`${count}`, "1")));
    await cluster.pass(3);
  }
  expect(Math.max(...(await Promise.all(puts.slice(50))))).toBeLessThan(2 * (20 + ROUND_TRIP_MS) + 2);
});
