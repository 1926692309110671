import { expect, onTestFinished, test } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

test("on a lone node, only the write of a batch that needs a damaged row fails", async () => {
  const cluster = await DiskCluster.formWith({ withoutComparison: [1] }, 1);
  onTestFinished(() => cluster.dispose());
  await (await cluster.connect()).put("damaged", "1");
  await cluster.stop(1);
  cluster.damage(1, "damaged");
  await cluster.start(1);
  const client = await cluster.connect();
  await client.put("first", "1");
  const outcomes = await Promise.allSettled(["before", "damaged", "after"].map((key) => client.put(key, "2")));
  expect(outcomes.map(({ reason }) => reason?.code)).toEqual([undefined, "corrupt", undefined]);
  const { entries } = await client.store.getMulti({ keys: ["before", "after"] });
  expect(entries.map(({ version }) => version)).toEqual([1, 1]);
});
