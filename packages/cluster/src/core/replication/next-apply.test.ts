import { expect, test } from "vitest";
import { reach, start, useNewCluster } from "../../../test/instances.ts";
import type { MemoryCluster } from "../../../test/memory-cluster.ts";
import { limits } from "../../limits.ts";

let cluster: MemoryCluster;
useNewCluster((created) => (cluster = created));

test("a lone node is ready without waiting for a poll, at its first start and at the next", async () => {
  for (const keepsDisks of [false, true]) {
    await start(1, "alone", [], { keepsDisks });
    const startMs = cluster.clock.nowMs();
    const readyMs = cluster
      .node(1)
      .formCluster(() => {})
      .then(() => cluster.clock.nowMs());
    await reach(1, /^ready$/);
    expect((await readyMs) - startMs).toBeLessThan(limits.pollMs);
    await cluster.node(1).stop();
  }
});
