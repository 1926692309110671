import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

/** The client is connected to node 2, and node 1 leads. */
async function startAtFollower() {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect({
    ticket: cluster.ticket({ addresses: [cluster.network.addressOf("peer-2")] }),
  });
  /** @returns the nodes that got these gets */
  const read = async (count, options = {}) => {
    cluster.seen.length = 0;
    for (let done = 0; done < count; done += 1) await cluster.clock.settle(client.store.get({ key: "a" }, options));
    return cluster.seenOf("get").map(({ nodeId }) => nodeId);
  };
  return { cluster, client, read };
}

test("the first gets need no second connection, and later ones go to the leader", async () => {
  const { cluster, read } = await startAtFollower();
  expect(await read(3)).toEqual([2, 2, 2]);
  expect(cluster.nodes.get(1).tickets.size).toBe(0);
  expect((await read(20)).at(-1)).toBe(1);
});

test("gets go to the leader as soon as the client is connected to it", async () => {
  const { cluster, client, read } = await startAtFollower();
  await cluster.clock.settle(client.store.write(set("a")));
  expect(await read(1)).toEqual([1]);
});

test.each([{ isUnanswered: true }, { refuse: new AspenError("corrupt", "damaged") }])(
  "after a failure of the follower (%j), the leader answers",
  async (fault) => {
    const { cluster, read } = await startAtFollower();
    cluster.faultOf = ({ kind }, nodeId) => (kind === "get" && nodeId === 2 ? fault : undefined);
    expect(await read(2)).toEqual([2, 1, 1]);
  },
);

test("a get without time for a second attempt goes to the leader", async () => {
  const { read } = await startAtFollower();
  expect(await read(1, { deadlineMs: 100 })).toEqual([1]);
});
