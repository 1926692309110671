import type { NodeObservation } from "@aspenjs/kv";
import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import { expect, test } from "vitest";
import { MemoryHost, nodeRecord } from "../../../test/memory-host.ts";

async function hostWith(observation?: NodeObservation): Promise<MemoryHost> {
  const cluster = createMemoryClusterController();
  await cluster.init([1, 2, 3].map(nodeRecord));
  return new MemoryHost({ cluster, ...(observation === undefined ? {} : { observation }) });
}

test("metrics show the node, and the replication to its followers", async () => {
  const host = await hostWith();
  const { output } = await host.run("cluster", "metrics", "-o", "json");
  expect(JSON.parse(output)).toMatchObject({
    nodeId: "1",
    role: "leader",
    peers: [{ nodeId: "2" }, { nodeId: "3" }],
  });
  expect((await host.run("cluster", "metrics")).output).toMatch(/^PEER +MATCHED/m);
});

test("metrics show the other members and their clocks as the node sees them", async () => {
  const clock = { offsetMs: -620.04, roundTripMs: 1.25, exchanges: 9, standing: "alarming" } as const;
  const peers = [
    { nodeId: 2, contact: "answering", contactAgeMs: 5, clock } as const,
    { nodeId: 3, contact: "refused", contactAgeMs: 5, clock: undefined } as const,
  ];
  const host = await hostWith({ nodeId: 1, diskAvailableBytes: 2 ** 30, peers, reach: undefined });
  const { output } = await host.run("cluster", "metrics");
  expect(output).toMatch(/^2 +answering +1.3 ms +-620.0 ms +alarming$/m);
  expect(output).toMatch(/^3 +refused +- +- +-$/m);
  const json = JSON.parse((await host.run("cluster", "metrics", "-o", "json")).output) as object;
  expect(json).toMatchObject({
    observation: {
      peers: [
        { nodeId: "2", clock },
        { nodeId: "3", clock: null },
      ],
    },
  });
});

test("an observation by another node is ignored", async () => {
  const peers = [{ nodeId: 3, contact: "refused", contactAgeMs: 5, clock: undefined } as const];
  const host = await hostWith({ nodeId: 2, diskAvailableBytes: 1, peers, reach: undefined });
  expect((await host.run("cluster", "metrics")).output).not.toContain("refused");
});

test("snapshot prints the last log entry that it covers", async () => {
  const host = await hostWith();
  const { index, term } = (await host.cluster.getMetrics()).lastLogId;
  const { output } = await host.run("cluster", "snapshot", "-o", "json");
  expect(JSON.parse(output)).toEqual({ snapshotLogId: { term, index } });
});
