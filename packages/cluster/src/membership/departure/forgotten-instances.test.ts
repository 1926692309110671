import { expect, test } from "vitest";
import { expectVoters, membershipAt, reach, start, useNewCluster, warnings } from "../../../test/instances.ts";
import { limits } from "../../limits.ts";

let cluster;
useNewCluster((created) => (cluster = created));

const config = { voters: 1 };

/** Starts an instance that knows only the previous one. */
async function deploy(nodeId: number) {
  await start(nodeId, `host-${nodeId}`, [`host-${Math.max(1, nodeId - 1)}`], { config });
  await reach(nodeId, /^ready$/);
}

async function forgetSecond(how) {
  await deploy(1);
  await deploy(2);
  cluster.network.partition("peer-1", "peer-2", { how, direction: "both" });
  await cluster.pass(limits.copyGoneMs + 2_000);
  await expectVoters(1);
}

test.each(["stall", "reset"].flatMap((how) => [0, 1_000].map((afterMs) => [how, afterMs])))(
  "MF6: the only voter hands over to a forgotten instance whose outage (%s) ended %i ms ago",
  async (how, afterMs) => {
    await forgetSecond(how);
    cluster.network.healAll();
    await cluster.pass(afterMs);
    await cluster.node(1).stop();
    expect([(await membershipAt(2)).voters, warnings]).toEqual([[2], []]);
  },
);

test("MF6: the only voter keeps waiting for an instance that it forgets while it closes", async () => {
  await deploy(1);
  await deploy(2);
  cluster.network.partition("peer-1", "peer-2", { how: "stall", direction: "both" });
  await cluster.pass(limits.copyGoneMs - 4_000);
  const closing = cluster.node(1).stop();
  await cluster.pass(8_000);
  cluster.network.healAll();
  await closing;
  expect([(await membershipAt(2)).voters, warnings]).toEqual([[2], []]);
});

test.each([
  ["stays away", async () => {}],
  ["closes too", () => (cluster.network.healAll(), cluster.node(2).stop())],
])("the only voter does not wait for a forgotten instance that %s", async (_name, act) => {
  await forgetSecond("reset");
  const startMs = cluster.clock.nowMs();
  const acting = act();
  await cluster.node(1).stop();
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(limits.voterAwayMs + 1_000);
  await acting;
  expect(warnings).toEqual([]);
});

test("departed instances are forgotten after their time, although no leader lasts that long", async () => {
  await deploy(1);
  for (let nodeId = 2; nodeId <= 7; nodeId += 1) {
    await deploy(nodeId);
    await cluster.node(nodeId - 1).stop();
    await cluster.pass(7_000);
  }
  expect(await membershipAt(7)).toMatchObject({ voters: [7], learners: [5, 6] });
});
