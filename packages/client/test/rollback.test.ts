import { describe, expect, test } from "vitest";
import { firstRequests, ScriptedCluster } from "./scripted-cluster.ts";

/** Two clients that have both got the session id 1, because the log went back after the older one had written. */
async function rollBack(olderShare, newerShare) {
  const cluster = await new ScriptedCluster().start(1);
  const connect = async (name, share) => {
    const random = { below: (bound) => Math.floor(bound * share), bytes: (count) => cluster.random.bytes(count) };
    return cluster.connect({ transport: await cluster.transport(name), random });
  };
  const [older, newer] = [await connect("older", olderShare), await connect("newer", newerShare)];
  const put = (client, key, value = "") => cluster.clock.settle(client.put(key, value));
  await put(older, "before");
  cluster.log.sessions.clear();
  cluster.log.index = 0;
  await put(newer, "after");
  return { cluster, older, newer, put };
}

describe.for([
  ["older", 0.7, 0.3],
  ["newer", 0.3, 0.7],
])("CS6: of two clients with one session id, the %s has the higher numbers", ([, ...shares]) => {
  test("each write takes effect once", async () => {
    const { cluster, older, newer, put } = await rollBack(...shares);
    for (const client of [newer, older, newer, older, older, newer]) await put(client, "key");
    expect([cluster.log.setCounts.get("key"), cluster.log.sessions.size]).toEqual([6, 2]);
  });

  test("writes that are not awaited keep their order", async () => {
    const { cluster, older, newer } = await rollBack(...shares);
    const values = Array.from({ length: 20 }, (_, number) => String(number));
    const { clock, log } = cluster;
    await clock.settle(Promise.all(values.flatMap((value) => [older.put("a", value), newer.put("b", value)])));
    expect(await clock.settle(Promise.all([older.get("a"), older.get("b")]))).toEqual(["19", "19"]);
    expect([log.setCounts.get("a"), log.setCounts.get("b")]).toEqual([20, 20]);
  });

  test("one client continues when the other client closes the session", async () => {
    const { cluster, older, newer, put } = await rollBack(...shares);
    await cluster.clock.settle(older.close());
    expect(cluster.log.sessions.size).toBe(0);
    await put(newer, "key");
    expect(cluster.log.setCounts.get("key")).toBe(1);
  });
});

test("CS6: a write is not repeated if the other client has taken the session with its lost result", async () => {
  const { cluster, older, newer, put } = await rollBack(0.7, 0.3);
  cluster.faultOf = firstRequests(1, "write", { loseAnswer: true });
  const lost = newer.put("key", "").catch((error) => error);
  await put(older, "other");
  expect(await cluster.clock.settle(lost)).toMatchObject({ code: "timeout", details: { outcome: "unknown" } });
  expect(cluster.log.setCounts.get("key")).toBe(1);
});
