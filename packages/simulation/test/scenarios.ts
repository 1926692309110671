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

export const scenarios: readonly (readonly [name: string, options: ScenarioOptions, scenario: Scenario])[] = [
  ["an isolated leader serves no client, and another node takes over", {}, isolatedLeader],
  ["calls that are not awaited keep their order when the leader is lost", {}, unawaitedCalls],
  ["acknowledged writes survive a power cut of all nodes", { nodeCount: 5 }, powerCutEverywhere],
  [
    "a node that missed compacted entries catches up by a snapshot",
    { config: { compactionEntries: 5, retainedEntriesMin: 0 } },
    compactedLog,
  ],
];
