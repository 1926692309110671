import { text } from "@aspenjs/store-kit";
import { expect, onTestFinished, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";
import { runTopicFaults } from "./topic-faults.ts";

test.each([1, 2, 3, 4, 5])("failovers lose, repeat and reorder no message, seed %i", (seed) => runTopicFaults(seed));

test.each([
  [60, undefined],
  [200, "lagged"],
])("a subscriber that is %i times 250 kB behind skips nothing, and ends with %s", async (count, code) => {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  await cluster.form(1);
  const topic = (await cluster.connect()).topic("a", { codec: text() });
  const subscription = await topic.subscribe();
  await Promise.all(Array.from({ length: count }, (_, number) => topic.publish(`${number}`.padEnd(250_000))));
  const seen = [];
  const read = async () => {
    for await (const message of subscription) if (seen.push(Number(message)) === count) return;
  };
  expect(await read().catch((error) => error.code)).toBe(code);
  expect(seen).toEqual([...seen.keys()]);
  expect(seen.length === count).toBe(code === undefined);
});
