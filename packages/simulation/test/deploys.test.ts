import { expect, test } from "vitest";
import { simulateDeploys, simulateDiscovery } from "../src/deploys/simulate-deploys.ts";

test("copies that are all replaced lose nothing, and a seed repeats exactly", async () => {
  const first = await simulateDeploys(5);
  expect(first.violation).toBeUndefined();
  expect(first.counts["step: replace all, the old one first"]).toBeGreaterThan(0);
  expect(first.counts["batches of writes"]).toBeGreaterThan(0);
  expect(await simulateDeploys(5)).toEqual(first);
});

test.each([
  [61, "a dead member does not delay the large value of a document"],
  [68, "a voter that answered a new leader late does not count time twice"],
  [167, "downtime counts although the new leader has compacted its first entry"],
  [277, "voters that close together keep trying while their connections break"],
  [508, "the deletion of a blob succeeds although its request is repeated"],
  [1082, "a ticket that is made right after all copies have moved has their new addresses"],
])("seed %i: %s", async (seed) => {
  expect((await simulateDeploys(seed)).violation).toBeUndefined();
});

test("two groups of copies without a list form one cluster, and a seed repeats exactly", async () => {
  const first = await simulateDiscovery(7);
  expect(first.violation).toBeUndefined();
  expect(first.counts["first start: two groups"]).toBe(1);
  expect(await simulateDiscovery(7)).toEqual(first);
});

test("a copy without a list is refused as a clone, although its original has moved since it joined", async () => {
  const { violation, counts } = await simulateDiscovery(84);
  expect(violation).toBeUndefined();
  expect(counts).toMatchObject({ "step: restart all at other addresses": 1, "step: clone a member": 1 });
});
