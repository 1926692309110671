import { encodeWatchStreamEvent, joinFrames } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { MinimumRevision } from "../src/sending/minimum-revision.ts";
import { firstRequests, ScriptedCluster } from "./scripted-cluster.ts";

const STALE = { consistency: "stale" } as const;
const READS = Object.entries({
  get: ({ store }, read) => store.get({ key: "a", ...read }),
  "gets of one tick": async ({ store }, read) =>
    (await Promise.all(["b", "a"].map((key) => store.get({ key, ...read }))))[1],
  getMulti: ({ store }, read) => store.getMulti({ keys: ["a"], ...read }),
  scan: ({ store }, read) => store.scan({ range: { kind: "prefix", prefix: "" }, ...read }),
});

/** Node 1 leads, the client reads at node 2, and another client has written revision 1. */
async function start(cluster = new ScriptedCluster()) {
  await cluster.start(3);
  const other = await cluster.connect({ transport: await cluster.transport("other") });
  const client = await cluster.connect({ nearest: cluster.network.addressOf("peer-2") });
  const settle = cluster.clock.settle.bind(cluster.clock);
  await settle(other.put("a", "old"));
  return { cluster, client, settle };
}

function loseQuorum(cluster: ScriptedCluster): void {
  cluster.leader = undefined;
  const refuse = new AspenError("unavailable", "no quorum");
  cluster.faultOf = (request) => (request.consistency === "linearizable" ? { refuse } : undefined);
}

describe.each(READS)("%s", (_name, read) => {
  test("CO8 CO9: after a write, a node that is behind costs one more round trip and no wait", async () => {
    const { cluster, client, settle } = await start();
    await settle(read(client, STALE));
    cluster.frozenRevisions.set(2, 1);
    await settle(client.put("a", "new"));
    const startMs = cluster.clock.nowMs();
    expect(await settle(read(client, STALE))).toMatchObject({ revision: 2 });
    expect(cluster.clock.nowMs() - startMs).toBe(4);
  });

  test.each(READS)("CO8: does not go back behind an earlier %s", async (_earlier, earlier) => {
    for (const options of [STALE, {}]) {
      const { cluster, client, settle } = await start();
      await settle(earlier(client, options));
      cluster.frozenRevisions.set(2, 0);
      expect(await settle(read(client, STALE))).toMatchObject({ revision: 1 });
    }
  });

  test.each([STALE, { fallback: "local" }])(
    "CO9: with %j and no quorum, needs one node at the minimum revision",
    async (options) => {
      const { cluster, client, settle } = await start();
      await settle(client.put("a", "new"));
      loseQuorum(cluster);
      cluster.frozenRevisions.set(1, 1).set(2, 1);
      expect(await settle(read(client, options))).toMatchObject({ revision: 2 });
      cluster.frozenRevisions.set(3, 1);
      const message = expect.stringContaining("has already seen revision 2");
      await expect(settle(read(client, options))).rejects.toMatchObject({ code: "unavailable", message });
    },
  );

  test("CO10: works again after the whole cluster has gone back", async () => {
    const { cluster, client, settle } = await start();
    await settle(client.put("a", "new"));
    for (const nodeId of [1, 2, 3]) cluster.frozenRevisions.set(nodeId, 1);
    expect(await settle(read(client, STALE))).toMatchObject({ revision: 1 });
  });

  test.each([
    ...READS.map(([name, earlier]) => [name, (client) => earlier(client, {})]),
    ["write", (client) => client.put("a", "new")],
    ["batch of writes", (client) => Promise.all([client.put("a", "new"), client.put("b", "new")])],
  ])("CO13: does not go back behind the log time of an earlier %s", async (_earlier, earlier) => {
    const { cluster, client, settle } = await start();
    cluster.logTimesMs.set(1, 500).set(2, 500);
    await settle(earlier(client));
    cluster.logTimesMs.set(2, 499);
    expect(await settle(read(client, STALE))).toMatchObject({ logTimeMs: 500 });
  });

  test("CO13: fails without a quorum while every node is behind in log time, and works again after a rollback", async () => {
    const { cluster, client, settle } = await start();
    cluster.logTimesMs.set(2, 500);
    await settle(read(client, STALE));
    for (const nodeId of [1, 2, 3]) cluster.logTimesMs.set(nodeId, 400);
    loseQuorum(cluster);
    await expect(settle(read(client, STALE))).rejects.toThrow("100 ms behind the log time");
    cluster.leader = 1;
    cluster.faultOf = () => undefined;
    expect(await settle(read(client, STALE))).toMatchObject({ logTimeMs: 400 });
  });

  test("CO7: sees a write that was not awaited, and that waits for an election", async () => {
    const { cluster, client, settle } = await start();
    cluster.leader = undefined;
    cluster.clock.setTimer(2_000, () => (cluster.leader = 3));
    const [, result] = await settle(Promise.all([client.put("a", "new"), read(client, STALE)]));
    expect(result.revision).toBe(2);
  });
});

test("CO7: a stale read waits beyond half of its deadline for a write that is only slow", async () => {
  const { cluster, client, settle } = await start();
  cluster.faultOf = firstRequests(1, "openSession", { delayMs: 150 });
  const calls = [client.put("a", "new"), client.get("a", { ...STALE, deadlineMs: 200 })];
  expect((await settle(Promise.all(calls)))[1]).toBe("new");
});

test("CO10: a rollback does not lower the minimum revision below a write that completed during the check", async () => {
  const minimumRevision = new MinimumRevision({ log() {} });
  const latest = Promise.withResolvers();
  minimumRevision.raise(100);
  const refusalOf = minimumRevision.beginRead(true, () => latest.promise);
  for (const revision of [5, 5]) refusalOf({ revision });
  minimumRevision.raise(6);
  latest.resolve({ revision: 5 });
  await latest.promise;
  expect(minimumRevision.revision).toBe(6);
});

test("CO8: a stale read does not go back behind a change from a watch", async () => {
  const cluster = new ScriptedCluster();
  const events = [
    { kind: "opened", watchId: 1, fromRevision: 1 },
    { kind: "changes", watchId: 1, revision: 1, isLastPart: true, changes: [{ kind: "delete", key: "a" }] },
  ];
  cluster.serveWatches = async (stream) => {
    for await (const _request of stream) await stream.write(joinFrames(events.map(encodeWatchStreamEvent)));
  };
  const { client, settle } = await start(cluster);
  cluster.frozenRevisions.set(2, 0);
  await settle(client.watch("a")[Symbol.asyncIterator]().next());
  expect(await settle(client.store.get({ key: "a", ...STALE }))).toMatchObject({ revision: 1 });
});

test.each(["get", "getMulti"])(
  "CO8: a stale read does not go back behind a %s that a cache has answered",
  async (kind) => {
    const { cluster, settle } = await start();
    const hit = () => ({ revision: 1, entries: [] });
    const client = await cluster.connect({
      transport: await cluster.transport("cached"),
      cache: { read: hit, pause() {}, noteRequest() {} },
    });
    const reads = Object.fromEntries(READS);
    cluster.frozenRevisions.set(1, 0);
    await reads[kind](client, STALE);
    expect(await settle(reads.scan(client, STALE))).toMatchObject({ revision: 1 });
  },
);

test("ECR4: a cache hit fails if its signal aborts while it yields to the event loop", async () => {
  const { cluster } = await start();
  const [pause, ending] = [Promise.withResolvers(), new AbortController()];
  const cache = { read: () => ({ revision: 0, entries: [] }), pause: () => pause.promise };
  const client = await cluster.connect({ transport: await cluster.transport("cached"), cache });
  const gets = Promise.allSettled([client.get("a", { signal: ending.signal }), client.get("a")]);
  ending.abort();
  pause.resolve();
  expect(await gets).toMatchObject([{ reason: { code: "timeout" } }, { status: "fulfilled" }]);
});

test("CE3: a node that waits for a leader still gets stale reads, until those time out too", async () => {
  const { cluster, client, settle } = await start();
  await settle(client.get("a", STALE));
  const askedFor = async () => {
    const before = cluster.seenOf("get").length;
    await settle(client.get("a", STALE));
    return cluster
      .seenOf("get")
      .slice(before)
      .map(({ nodeId }) => nodeId);
  };
  await cluster.clock.advance(100);
  cluster.faultOf = ({ consistency }) => ({ isUnanswered: consistency === "linearizable" });
  await expect(settle(client.get("b", { deadlineMs: 300 }))).rejects.toMatchObject({ code: "timeout" });
  await cluster.clock.advance(100);
  expect(await askedFor()).toEqual([2]);
  await cluster.clock.advance(100);
  cluster.faultOf = (_request, nodeId) => ({ isUnanswered: nodeId === 2 });
  expect([await askedFor(), await askedFor()]).toEqual([[2, 1], [1]]);
});

test("CO13: a stale read does not go back behind the log time of a cache, and the cache learns the client's log time", async () => {
  const { cluster, settle } = await start();
  const minimumsMs: number[] = [];
  const read = (_keys, _consistency, { logTimeMs }) => {
    minimumsMs.push(logTimeMs);
    return { revision: 1, logTimeMs: 500, lagMs: 3, entries: [] };
  };
  const cache = { read, pause() {}, noteRequest() {} };
  const client = await cluster.connect({ transport: await cluster.transport("cached"), cache });
  const reads = Object.fromEntries(READS);
  cluster.logTimesMs.set(1, 499).set(2, 600).set(3, 600);
  expect(await reads.get(client, STALE)).toMatchObject({ logTimeMs: 500, lagMs: 3 });
  expect(await settle(reads.scan(client, STALE))).toMatchObject({ logTimeMs: 600 });
  await reads.get(client, STALE);
  expect(minimumsMs).toEqual([0, 600]);
});

test("the released option wrapReads still answers gets", async () => {
  const { cluster } = await start();
  const answer = async () => ({ revision: 77, entries: [] });
  const wrapReads = () => ({ get: answer, getMulti: answer });
  const { store } = await cluster.connect({ transport: await cluster.transport("wrapped"), wrapReads });
  expect(await Promise.all([store.get({ key: "a" }), store.getMulti({ keys: ["a"] })])).toMatchObject([
    { revision: 77 },
    { revision: 77 },
  ]);
});
