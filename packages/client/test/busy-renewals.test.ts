import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { limits } from "../src/limits.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

test("a lease renewal completes although other calls fill all slots and the queue", async () => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  const { store } = client;
  const answer = { refuse: new AspenError("not_found", "the lease has ended") };
  cluster.faultOf = ({ kind }) => (kind === "keepLeaseAlive" ? answer : { isUnanswered: kind === "getMulti" });
  const length = limits.callsInFlightMax + limits.callsQueuedMax;
  const others = Promise.allSettled(Array.from({ length }, () => store.getMulti({ keys: ["a"] })));
  await expect(cluster.clock.settle(store.keepLeaseAlive(1), 100)).rejects.toMatchObject({ code: "not_found" });
  await cluster.clock.settle(Promise.all([client.close(), others]));
});
