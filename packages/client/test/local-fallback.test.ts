import type { CallOptions, KeyValueStore, ReadLabel, ReadOptions } from "@aspenjs/kv";
import { notLeaderError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { limits } from "../src/limits.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

type Read = (store: KeyValueStore, read: ReadOptions, options?: CallOptions) => Promise<ReadLabel>;

const READS: Readonly<Record<string, Read>> = {
  get: (store, read, options) => store.get({ key: "a", ...read }, options),
  getMulti: (store, read, options) => store.getMulti({ keys: ["a"], ...read }, options),
  scan: (store, read, options) => store.scan({ range: { kind: "prefix", prefix: "" }, ...read }, options),
  getLease: (store, read, options) => store.getLease({ leaseId: 1, ...read }, options),
  listLeases: (store, read, options) => store.listLeases(read, options),
};
const reads = Object.entries(READS);
const UNAVAILABLE = new AspenError("unavailable", "no quorum");

/** There is no leader. Reads that need one are rejected with this error, or get no response. */
async function leaderlessCluster(refusal: AspenError | "no answer" = UNAVAILABLE): Promise<ScriptedCluster> {
  const cluster = await new ScriptedCluster().start(3);
  cluster.faultOf = (request) => {
    if (!("consistency" in request) || request.consistency === "stale") return undefined;
    return refusal === "no answer" ? { isUnanswered: true } : { refuse: refusal };
  };
  return cluster;
}

describe.each(reads)("%s with a local fallback", (_kind, read) => {
  test.each(["linearizable", "lease"] as const)("is %s while there is a leader", async (consistency) => {
    const cluster = await new ScriptedCluster().start(3);
    const { store } = await cluster.connect();
    const startedAtMs = cluster.clock.nowMs();
    const { consistency: got } = await cluster.clock.settle(read(store, { consistency, fallback: "local" }));
    expect(got).toBe("linearizable");
    expect(cluster.clock.nowMs() - startedAtMs).toBeLessThan(20);
    expect(cluster.seen.some(({ call }) => "consistency" in call.request && call.request.consistency === "stale")).toBe(
      false,
    );
  });

  test.each([
    ["there is no leader", UNAVAILABLE],
    ["every node names another leader", notLeaderError(9)],
    ["every node is full", new AspenError("resource_exhausted", "full")],
    ["no node answers", "no answer"],
  ] as const)("CF1 CF3 CF4 is stale when %s, after half of its time", async (_name, refusal) => {
    const cluster = await leaderlessCluster(refusal);
    const { store } = await cluster.connect();
    const startedAtMs = cluster.clock.nowMs();
    const { consistency } = await cluster.clock.settle(read(store, { fallback: "local" }, { deadlineMs: 3_000 }));
    expect(consistency).toBe("stale");
    const tookMs = cluster.clock.nowMs() - startedAtMs;
    expect(tookMs).toBeGreaterThanOrEqual(1_500);
    expect(tookMs).toBeLessThan(1_600);
  });

  test("fails at its deadline without a fallback, and when no node has stale data", async () => {
    const cluster = await leaderlessCluster();
    const { store } = await cluster.connect();
    const without = cluster.clock.settle(read(store, {}, { deadlineMs: 300 }));
    await expect(without).rejects.toMatchObject({ code: "unavailable", details: { deadlineMs: 300 } });
    cluster.faultOf = () => ({ refuse: UNAVAILABLE });
    const startedAtMs = cluster.clock.nowMs();
    const call = cluster.clock.settle(read(store, { fallback: "local" }, { deadlineMs: 300 }));
    await expect(call).rejects.toMatchObject({ code: "unavailable", details: { deadlineMs: 300 }, cause: UNAVAILABLE });
    expect(cluster.clock.nowMs() - startedAtMs).toBe(300);
  });

  test.each([
    "forbidden",
    "unauthorized",
    "invalid_request",
    "batch_too_large",
    "not_initialized",
    "internal",
  ] as const)("CF2 does not hide %s", async (code) => {
    const cluster = await leaderlessCluster(new AspenError(code, "the answer"));
    const { store } = await cluster.connect();
    await expect(cluster.clock.settle(read(store, { fallback: "local" }))).rejects.toMatchObject({ code });
    expect(cluster.seen.some(({ call }) => "consistency" in call.request && call.request.consistency === "stale")).toBe(
      false,
    );
  });

  test.each([100, 1_600])("CF4 ends at once when its caller aborts after %i ms", async (afterMs) => {
    const cluster = await leaderlessCluster("no answer");
    const { store } = await cluster.connect();
    cluster.faultOf = () => ({ isUnanswered: true });
    const controller = new AbortController();
    cluster.clock.setTimer(afterMs, () => controller.abort());
    const startedAtMs = cluster.clock.nowMs();
    const call = read(store, { fallback: "local" }, { deadlineMs: 3_000, signal: controller.signal });
    await expect(cluster.clock.settle(call)).rejects.toMatchObject({ code: "timeout", retryable: false });
    expect(cluster.clock.nowMs() - startedAtMs).toBe(afterMs);
    const seen = cluster.seen.length;
    await cluster.clock.advance(5_000);
    expect(cluster.seen).toHaveLength(seen);
  });

  test("CF4 ends with the client", async () => {
    const cluster = await leaderlessCluster();
    const client = await cluster.connect();
    const call = read(client.store, { fallback: "local" }, { deadlineMs: 60_000 });
    cluster.clock.setTimer(100, () => void client.close());
    await expect(cluster.clock.settle(call)).rejects.toMatchObject({ code: "shutting_down" });
    expect(cluster.clock.nowMs()).toBeLessThan(5_200);
  });

  test.each([
    [{ fallback: "local" }, 1_050],
    [{ consistency: "stale" }, 1_050],
    [{ consistency: "stale", fallback: "local" }, 550],
  ])("CO7 answers with %j between writes that find no leader", async (options, withinMs) => {
    const cluster = await leaderlessCluster();
    const { store } = await cluster.connect();
    cluster.leader = undefined;
    const write = () =>
      store.write({ kind: "deleteRange", range: { kind: "prefix", prefix: "" }, all: true }).catch(({ code }) => code);
    const [, call, last] = [write(), read(store, options, { deadlineMs: 2_000 }), write()];
    await cluster.clock.settle(call);
    expect(cluster.clock.nowMs()).toBeLessThan(withinMs);
    expect(await cluster.clock.settle(last)).toBe("unavailable");
  });

  test("rejects any other fallback", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const { store } = await cluster.connect();
    const before = cluster.seen.length;
    const unknown = { fallback: "remote" } as unknown as ReadOptions;
    await expect(read(store, unknown)).rejects.toMatchObject({ code: "invalid_request" });
    await expect(read(store, { ...unknown, consistency: "stale" })).rejects.toMatchObject({ code: "invalid_request" });
    expect(cluster.seen).toHaveLength(before);
  });
});

test("a pinned node that names another leader is asked for its own data at once", async () => {
  const cluster = await leaderlessCluster(notLeaderError(2));
  const { store } = await cluster.connect({ endpoint: cluster.network.addressOf("peer-1") });
  const startedAtMs = cluster.clock.nowMs();
  const { consistency } = await cluster.clock.settle(store.get({ key: "a", fallback: "local" }));
  expect([consistency, cluster.clock.nowMs() - startedAtMs < 20]).toEqual(["stale", true]);
});

test("CF4 the first attempt and its fallback count as one call towards the limit", async () => {
  const cluster = await leaderlessCluster();
  const { store } = await cluster.connect();
  const options = { deadlineMs: 200 };
  const calls = Array.from({ length: limits.callsInFlightMax }, () =>
    store.get({ key: "a", fallback: "local" }, options),
  );
  const labels = await cluster.clock.settle(Promise.all(calls));
  expect(new Set(labels.map(({ consistency }) => consistency))).toEqual(new Set(["stale"]));
  expect(cluster.clock.nowMs()).toBeLessThan(1_000);
});

test("CF3 a node that did not respond without a leader is asked for stale data, before unreachable nodes", async () => {
  const cluster = await leaderlessCluster("no answer");
  const { store } = await cluster.connect({
    ticket: cluster.ticket({ addresses: ["/memory/peer-2", "/memory/peer-1"] }),
  });
  for (const nodeId of [1, 3]) await cluster.crash(nodeId);
  await cluster.clock.advance(5);
  for (const deadlineMs of [100, 400, 2_000]) {
    const startedAtMs = cluster.clock.nowMs();
    const { consistency } = await cluster.clock.settle(store.get({ key: "a", fallback: "local" }, { deadlineMs }));
    expect(consistency).toBe("stale");
    expect(cluster.clock.nowMs() - startedAtMs).toBeLessThan(deadlineMs / 2 + 10);
  }
});
