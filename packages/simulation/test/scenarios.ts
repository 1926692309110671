import { expect } from "vitest";
import type { Scenario, ScenarioOptions } from "../src/scenario/run-scenario.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

const isolatedLeader: Scenario = async (cluster) => {
  const before = await cluster.leader();
  const others = cluster.nodes.filter((node) => node !== before);
  const isolatedClient = await cluster.client(before);
  await cluster.settle(isolatedClient.store.write({ kind: "set", key: "a", value: bytes("1") }));
  cluster.cut([before], others);
  const read = cluster.refusal(isolatedClient.store.get({ key: "a" }, { deadlineMs: 5_000 }));
  expect(await read).toBe("unavailable");
  await cluster.until("another node leads", () => others.some(({ node }) => node?.metrics().role === "leader"));
  const client = await cluster.client();
  await cluster.settle(client.store.write({ kind: "set", key: "a", value: bytes("2") }));
  cluster.heal();
  const { entry } = await cluster.settle(isolatedClient.store.get({ key: "a" }));
  expect(entry?.version).toBe(2);
};

const powerCutEverywhere: Scenario = async (cluster) => {
  const client = await cluster.client();
  for (let index = 1; index <= 20; index += 1) {
    await cluster.settle(client.store.write({ kind: "set", key: "a", value: bytes(String(index)) }));
  }
  for (const node of cluster.nodes) cluster.end(node, "powerCut");
  cluster.heal();
  const { entry } = await cluster.settle(client.store.get({ key: "a" }));
  expect(entry?.version).toBe(20);
};

const compactedLog: Scenario = async (cluster) => {
  const leader = await cluster.leader();
  const [absent] = cluster.nodes.filter((node) => node !== leader);
  if (absent === undefined) throw new Error("the cluster has three nodes");
  cluster.end(absent, "killed");
  const client = await cluster.client();
  for (let index = 1; index <= 30; index += 1) {
    await cluster.settle(client.store.write({ kind: "set", key: `k${index % 3}`, value: bytes(String(index)) }));
  }
  const last = leader.node?.metrics().lastLogId.index ?? 0;
  await cluster.restart(absent);
  await cluster.until("the node has caught up", () => (absent.node?.metrics().appliedIndex ?? 0) >= last);
  expect(absent.machine?.get("k0")).toMatchObject({ value: bytes("30"), version: 10 });
};

const unawaitedCalls: Scenario = async (cluster) => {
  const client = await cluster.client();
  const counter = client.counter("rounds");
  const faultAt = cluster.random.below(60);
  const rounds = [];
  for (let round = 1; round <= 60; round += 1) {
    const lifetime = round % 10 === 0 ? [client.touch("a", { ttlMs: 3_600_000 }), client.scan("a")] : [];
    rounds.push(Promise.all([client.get("a"), counter.get(), client.put("a", `${round}`), counter.add(), ...lifetime]));
    await cluster.pass(cluster.random.below(4));
    if (round !== faultAt + 1) continue;
    const leader = await cluster.leader();
    if (round % 2 === 0) cluster.end(leader, "killed");
    else {
      cluster.cut(
        [leader],
        cluster.nodes.filter((node) => node !== leader),
      );
    }
  }
  const seen = (await cluster.settle(Promise.all(rounds))).map(([value = "0", count]) => [Number(value), count]);
  expect(seen).toEqual(rounds.map((_round, before) => [before, before]));
};

const abandonedCalls: Scenario = async (cluster) => {
  const client = await cluster.client();
  const { random } = cluster;
  const kinds = [
    ...["get", "get", "has", "ttl", "scan", "count", "delete", "deletePrefix"].map(
      (name) => (options) => client[name]("a", options),
    ),
    (options) => client.get("a", { ...options, consistency: "stale" }),
    (options) => client.get("a", { ...options, fallback: "local" }),
    (options) => client.touch("a", { ...options, ttlMs: 60_000 }),
    (options) => client.json().compareAndSwap("a", 1, 2, options),
    ({ signal }) => client.counter("a").add(1, { signal }),
    ({ signal }) => client.counter("a").get({ signal }),
  ];
  const callers = [];
  const outcomes = [];
  for (let count = 0; count < 300; count += 1) {
    callers.push(new AbortController());
    const options = { deadlineMs: 1 + random.below(random.below(2) === 0 ? 30 : 3_000), signal: callers[count].signal };
    const call = kinds[random.below(kinds.length + 5)]?.(options) ?? client.put("a", "1", options);
    outcomes.push(
      call.then(
        () => "answered",
        ({ code, stack }) => (["timeout", "unavailable"].includes(code) ? "given up" : stack),
      ),
    );
    if (random.below(4) === 0) callers.at(-1 - random.below(10))?.abort();
    if (random.below(4) === 0) await cluster.pass(random.below(20));
    if (count === 150) cluster.end(await cluster.leader(), "killed");
  }
  const codes = await cluster.settle(Promise.all(outcomes));
  for (const outcome of codes) expect(["answered", "given up"], outcome).toContain(outcome);
  await cluster.settle(Promise.all([client.deletePrefix("", { all: true }), client.put("a", "last")]));
  await cluster.pass(3_000);
  expect(await cluster.settle(client.scan())).toMatchObject([{ key: "a", value: "last" }]);
};

export const scenarios: readonly (readonly [name: string, options: ScenarioOptions, scenario: Scenario])[] = [
  ["an isolated leader serves no client, and another node takes over", {}, isolatedLeader],
  ["calls that are not awaited keep their order when the leader is lost", {}, unawaitedCalls],
  ["calls that are given up at any moment hold no later call back, and overwrite none", {}, abandonedCalls],
  ["acknowledged writes survive a power cut of all nodes", { nodeCount: 5 }, powerCutEverywhere],
  [
    "a node that missed compacted entries catches up by a snapshot",
    { config: { compactionEntries: 5, retainedEntriesMin: 0 } },
    compactedLog,
  ],
];
