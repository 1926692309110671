import { expect } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

/** Three clients publish and subscribe, one of them slowly, while leaders crash or are cut off and connections break. */
export async function runTopicFaults(seed: number): Promise<void> {
  const cluster = new MemoryCluster(seed);
  const random = cluster.random.child("topics");
  try {
    await cluster.form(1, 2, 3);
    cluster.network.setDelay({ kind: "fixed", ms: 1 + random.below(20) });
    const clients = await Promise.all([1, 2, 3].map(() => cluster.connect()));
    const subscriptions = await Promise.all(clients.map((client) => client.topic("a").subscribe()));
    const reading = subscriptions.map(async (subscription, reader) => {
      const seen = [];
      for await (const message of subscription) {
        if (message === "end") break;
        seen.push(message.slice(0, 2));
        if (reader === 0 && random.below(20) === 0) await cluster.pass(random.below(500));
      }
      return seen;
    });
    const faults = { areOver: false };
    const publishing = clients.map(async (client, publisher) => {
      const calls = [];
      while (!faults.areOver) {
        const padding = random.below(60) === 0 ? "x".repeat(random.below(300_000)) : "";
        calls.push(client.topic("a").publish([publisher, calls.length, padding]));
        if (random.below(3) === 0) await cluster.pass(random.below(200));
      }
      return (await Promise.all(calls)).length;
    });
    const latecomers = [];
    for (let round = 0; round < 3; round += 1) {
      await cluster.pass(random.below(500));
      latecomers.push(joinLate(clients[round], clients[(round + 1) % 3], round));
      cluster.network.resetConnections(`client-${1 + random.below(3)}`);
      await clients[0].put("round", "");
      await failNode(cluster, (await clients[0].cluster.getLeader()).nodeId, random.below(2) === 0);
    }
    faults.areOver = true;
    const counts = await Promise.all(publishing);
    const joined = await Promise.all(latecomers);
    await clients[0].topic("a").publish("end");
    const [slow, ...others] = await Promise.all(reading);
    expect(others).toEqual([slow, slow]);
    for (const [round, subscription] of joined.entries()) {
      const seen = [];
      for await (const message of subscription) {
        if (message === "end") break;
        seen.push(message.slice(0, 2));
      }
      expect(seen).toEqual(slow.slice(-seen.length));
      expect(seen).toContainEqual(["after", round]);
      expect(seen).not.toContainEqual(["before", round]);
    }
    for (const [publisher, count] of counts.entries()) {
      expect(slow.filter(([from]) => from === publisher).map(([, number]) => number)).toEqual([...Array(count).keys()]);
    }
  } finally {
    await cluster.close();
  }
}

/** The client's watch is already open, and may be behind. */
async function joinLate(client, publisher, round: number) {
  await publisher.topic("a").publish(["before", round]);
  const subscription = await client.topic("a").subscribe();
  await publisher.topic("a").publish(["after", round]);
  return subscription;
}

async function failNode(cluster: MemoryCluster, nodeId: number, isCrash: boolean): Promise<void> {
  if (isCrash) await cluster.network.crash(`peer-${nodeId}`);
  for (const other of [1, 2, 3].filter((id) => id !== nodeId)) {
    cluster.network.partition(`peer-${nodeId}`, `peer-${other}`, { how: "stall", direction: "both" });
  }
  await cluster.pass(1_500);
  cluster.network.healAll();
  if (isCrash) await cluster.restartNode(nodeId);
}
