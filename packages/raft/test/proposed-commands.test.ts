import { encodeLogCommand } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { NodeCluster } from "./clusters/node-cluster.ts";

const set = (key: string, text: string) =>
  encodeLogCommand({ logTimeMs: 0, action: { kind: "set", key, value: new TextEncoder().encode(text) } });

test("a follower that catches up gets each command, although the caller has reused its buffer", async () => {
  const cluster = new NodeCluster(1);
  await cluster.form(1);
  const leader = await cluster.leader();
  const scratch = Buffer.alloc(set("a", "1").byteLength);
  for (const key of ["a", "b", "c"]) {
    scratch.set(set(key, "1"));
    await cluster.clock.settle(leader.raft.propose(scratch));
  }

  const learner = await cluster.start(2);
  await cluster.clock.settle(leader.transport.connect(cluster.network.addressOf("peer-2"), { deadlineMs: 5_000 }));
  const target = { voters: [1], learners: [2], nodes: [cluster.record(1), cluster.record(2)] };
  await cluster.clock.settle(leader.raft.changeMembership(target));
  await cluster.until(() => cluster.valueAt(learner, "c") === "1", "the learner catches up");
  expect(["a", "b"].map((key) => cluster.valueAt(learner, key))).toEqual(["1", "1"]);
});

test("a command of another type, or one that is too large for the log, is rejected and the leader keeps running", async () => {
  const cluster = new NodeCluster(1);
  await cluster.form(1);
  const leader = await cluster.leader();
  for (const wrong of ["text", { add: 1 }, undefined, null, new ArrayBuffer(1), { seal: () => set("a", "1") }]) {
    await expect(leader.raft.propose(wrong)).rejects.toMatchObject({ code: "invalid_request", retryable: false });
  }
  const tooLarge = leader.raft.propose(new Uint8Array(9 * 1_048_576));
  await expect(tooLarge).rejects.toMatchObject({ code: "value_too_large", retryable: false });

  await cluster.clock.settle(cluster.set(leader, "a", "1"));
  expect([cluster.valueAt(leader, "a"), leader.failures]).toEqual(["1", []]);
});
