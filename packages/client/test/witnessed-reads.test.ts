import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { limits } from "../src/limits.ts";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

const GROUP = limits.witnessGroupReads;
/** An ordinary read waits this long for the leader's round of heartbeats. */
const ROUND = { delayMs: 2 };

async function startReader({ nodeCount = 3, connectOptions = () => ({}) } = {}) {
  const cluster = await new ScriptedCluster().start(nodeCount);
  const faults = { get: ROUND };
  cluster.faultOf = (request) => faults[request.kind];
  const client = await cluster.connect(connectOptions(cluster));
  await cluster.clock.settle(client.store.write(set("a")));
  /** @returns the requests that these gets have caused */
  const read = async (count, request = {}) => {
    cluster.seen.length = 0;
    for (let done = 0; done < count; done += 1) {
      const result = await cluster.clock.settle(client.store.get({ key: "a", ...request }));
      expect(Object.keys(result).toSorted()).toEqual(["appliedIndex", "consistency", "entry", "revision"]);
      expect(result.entry?.key).toBe("a");
    }
    return cluster.seen.map(({ call }) => call.request.kind);
  };
  return { cluster, client, faults, read };
}

async function startWitnessedReader(options = {}) {
  const reader = await startReader(options);
  await reader.read(2 * GROUP);
  expect(await reader.read(1)).toContain("getWitnessed");
  return reader;
}

test("a few gets open no other connection", async () => {
  const { read } = await startReader();
  expect(new Set(await read(GROUP - 1))).toEqual(new Set(["get"]));
});

test.each([
  [2, 1],
  [3, 1],
  [4, 2],
  [5, 2],
])("CT1: among %i voters, a get names %i witnesses, asks each, and takes one round trip", async (nodeCount, count) => {
  const { cluster, read } = await startWitnessedReader({ nodeCount });
  const startMs = cluster.clock.nowMs();
  await read(1);
  expect(cluster.clock.nowMs() - startMs).toBe(2);
  const asked = cluster.seenOf("getTerm").map(({ nodeId }) => cluster.peerIdOf(nodeId));
  expect(new Set([...asked, "peer-1"]).size).toBe(count + 1);
  expect(cluster.seenOf("getWitnessed")).toMatchObject([{ nodeId: 1, call: { request: { witnesses: asked } } }]);
});

test.each([
  ["a later term of the same leader", { term: 2, leader: 1 }],
  ["another leader", { term: 1, leader: 3 }],
  ["no leader", { term: 1, leader: undefined }],
])("CT1: a get is repeated as an ordinary one when a witness names %s", async (_name, answer) => {
  const { cluster, read } = await startWitnessedReader();
  cluster.witnessAnswer = answer;
  expect(await read(2)).toEqual(["getWitnessed", "getTerm", "get", "get"]);
});

test.each([0, 1, 2])("CT1: witness %i of three is enough to refute the leader", async (order) => {
  const { cluster, read } = await startWitnessedReader({ nodeCount: 7 });
  cluster.dissentingWitness = cluster.seenOf("getTerm")[order].nodeId;
  cluster.witnessAnswer = { term: 2, leader: 3 };
  expect(await read(1)).toEqual(["getWitnessed", "getTerm", "getTerm", "getTerm", "get"]);
});

test.each([
  ["getTerm", { isUnanswered: true }],
  ["getTerm", { refuse: new AspenError("unauthorized", "no hello yet") }],
  ["getTerm", { loseAnswer: true }],
  ["getWitnessed", { isUnanswered: true }],
  ["getWitnessed", { refuse: new AspenError("corrupt", "damaged") }],
])("CT2: a failure of %s (%j) delays one get briefly", async (kind, fault) => {
  const { cluster, faults, read } = await startWitnessedReader();
  faults[kind] = fault;
  const startMs = cluster.clock.nowMs();
  expect(await read(2)).toEqual(["getWitnessed", "getTerm", "get", "get"]);
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(2 * limits.witnessPatienceMsMin);
});

test("another voter takes the place of a witness that has crashed", async () => {
  const { cluster, read } = await startWitnessedReader();
  const [{ nodeId: first }] = cluster.seenOf("getTerm");
  await cluster.crash(first);
  await read(3 * GROUP);
  await read(1);
  expect(cluster.seenOf("getTerm")).toMatchObject([{ nodeId: first === 2 ? 3 : 2 }]);
});

test("a witness that no longer accepts the ticket gets a new hello", async () => {
  const { cluster, read } = await startWitnessedReader({ nodeCount: 2 });
  cluster.nodes.get(2).tickets.clear();
  expect(await read(3 * GROUP)).toContain("hello");
  expect(await read(1)).toEqual(["getWitnessed", "getTerm"]);
});

test("distant witnesses are tried less and less often", async () => {
  const { faults, read } = await startReader();
  faults.getTerm = { delayMs: 10 };
  const witnessedOf = async (count) => (await read(count)).filter((kind) => kind === "getTerm").length;
  expect(await witnessedOf(20 * GROUP)).toBe(4 * GROUP);
  expect(await witnessedOf(20 * GROUP)).toBe(GROUP);
});

test("CT3: while the leader rejects witnesses, the client connects to none, and asks less and less often", async () => {
  const { cluster, faults, read } = await startReader();
  faults.getWitnessed = { refuse: new AspenError("resource_exhausted", "too many clients") };
  const kinds = await read(20 * GROUP);
  expect(kinds.filter((kind) => kind === "getWitnessed")).toHaveLength(4);
  expect(new Set(cluster.seen.map(({ nodeId }) => nodeId))).toEqual(new Set([1]));
  faults.getWitnessed = undefined;
  expect(await read(20 * GROUP)).toContain("getTerm");
});

test("ordinary gets are measured again now and then", async () => {
  const { read } = await startWitnessedReader();
  const kinds = await read((limits.witnessGroupsMax + 2) * GROUP);
  expect(kinds.filter((kind) => kind === "get").length).toBeGreaterThanOrEqual(GROUP);
  expect(kinds.filter((kind) => kind === "get").length).toBeLessThan(2 * GROUP);
  expect(kinds.at(-1)).toBe("getTerm");
});

test("concurrent gets, and those that need no quorum, have no witnesses", async () => {
  const { cluster, client, read } = await startWitnessedReader();
  expect(await read(2, { consistency: "stale" })).toEqual(["get", "get"]);
  cluster.seen.length = 0;
  for (let batch = 0; batch < 3; batch += 1) {
    await cluster.clock.settle(Promise.all([client.store.get({ key: "a" }), client.store.get({ key: "a" })]));
  }
  expect(cluster.askedKeys).toHaveLength(5);
});

test.each([
  ["a pinned endpoint", { connectOptions: (cluster) => ({ endpoint: cluster.network.addressOf("peer-1") }) }],
  ["a nearest node", { connectOptions: (cluster) => ({ nearest: cluster.network.addressOf("peer-2") }) }],
])("gets stay ordinary with %s", async (_name, options) => {
  const { read } = await startReader(options);
  const kinds = await read(4 * GROUP);
  expect(kinds.filter((kind) => kind === "get")).toHaveLength(4 * GROUP);
  expect(kinds).not.toContain("getWitnessed");
});

test("the only voter is asked for witnesses less and less often", async () => {
  const { read } = await startReader({ nodeCount: 1 });
  const kinds = await read(20 * GROUP);
  expect(kinds.filter((kind) => kind === "get")).toHaveLength(20 * GROUP);
  expect(kinds.filter((kind) => kind === "getWitnessed")).toHaveLength(4);
});

test("an abort ends a get that waits for a witness, and nothing more is sent for it", async () => {
  const { cluster, client, faults } = await startWitnessedReader();
  faults.getTerm = { isUnanswered: true };
  const abort = new AbortController();
  cluster.clock.setTimer(5, () => abort.abort());
  await expect(cluster.clock.settle(client.store.get({ key: "a" }, { signal: abort.signal }))).rejects.toThrow(
    AspenError,
  );
  await cluster.clock.advance(100);
  expect(cluster.seenOf("get")).toEqual([]);
});
