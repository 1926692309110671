import { expect, test } from "vitest";
import type { Machine } from "../src/index.ts";
import { OutcomeCheck } from "../src/machine/outcome-check.ts";
import { COUNTER, MemoryGroup } from "./memory-group.ts";

type Counter = Machine<number, number, number>;

const withRefunds = (refund: Counter["apply"]): Counter => ({
  initial: 0,
  apply: (count, by) => (by < 0 ? refund : COUNTER.apply)(count, by),
});
const THROWING = withRefunds(() => JSON.parse("{"));
const CHANGED = Object.entries({
  throws: THROWING,
  "has another result": withRefunds((count, by) => ({ state: count + by, result: 0 })),
  "has another state": withRefunds((count, by) => ({ state: count, result: count + by })),
});
const DIFFERS = { code: "conflict", message: expect.stringContaining("differs from the recorded one") };

async function crashedAfterRefund() {
  const group = await new MemoryGroup(COUNTER, ["a"]).startAll();
  for (const by of [100, -30]) await group.run(group.node("a").submit(by));
  await group.crash("a");
  return group;
}

test.each(CHANGED)("a machine that %s at an acknowledged command does not start", async (_, machine) => {
  const group = await crashedAfterRefund();
  await expect(group.run(group.start("a", { machine }))).rejects.toMatchObject(DIFFERS);
  expect((await group.run(group.start("a"))).readLocal()).toBe(70);
});

test("acceptChangedOutcomes reports the difference and goes on", async () => {
  const group = await crashedAfterRefund();
  const node = await group.run(group.start("a", { machine: THROWING, acceptChangedOutcomes: true }));
  expect([node.readLocal(), group.warnings]).toEqual([100, [DIFFERS.message]]);
});

test.each(CHANGED)("a follower that %s stops, and gives no wrong answer", async (_, machine) => {
  const group = await new MemoryGroup(COUNTER).startAll();
  const [leader, odd] = group.byRole;
  await group.run(group.close(odd));
  const node = await group.run(group.start(odd, { machine }));
  await group.run(node.submit(100));
  await expect(group.run(node.submit(-30))).rejects.toMatchObject({ ...DIFFERS, details: { outcome: "unknown" } });
  await group.run(group.close(odd));
  expect([await group.run(group.node(leader).submit(1)), group.warnings]).toEqual([71, [DIFFERS.message]]);
  expect((await group.run(group.start(odd))).readLocal()).toBe(71);
});

test("a version can be rolled back until every node has it", async () => {
  const group = await new MemoryGroup(COUNTER).startAll();
  const start = (name: string, version: number) => group.run(group.start(name, { machine: { ...COUNTER, version } }));
  const deploy = async (name: string, version: number) => {
    await group.run(group.close(name));
    await group.run((await start(name, version)).submit(1));
  };
  for (const version of [2, 0]) await deploy("a", version);
  for (const name of group.names) await deploy(name, 2);
  await expect(deploy("a", 1)).rejects.toThrow("belongs to version 2");
  group.replaceDirectory("a");
  await expect(start("a", 1)).rejects.toThrow("belongs to version 2");
  expect([(await start("a", 3)).readLocal(), group.warnings]).toEqual([5, []]);
  await expect(start("d", 1.5)).rejects.toMatchObject({ code: "invalid_request" });
});

test("of two confirmations that were made at the same time, only the first counts", () => {
  const check = new OutcomeCheck(0);
  const batch = { session: "s", sequence: 1, outcomes: [] };
  check.add(1, batch, 7);
  check.add(2, { ...batch, session: "t" }, 7);
  expect(check.confirm(3, { through: 1, checksums: [[1, 7]] }, expect.unreachable)).toEqual([batch]);
  expect(check.confirm(4, { through: 2, checksums: [[2, 8]] }, expect.unreachable)).toEqual([]);
  expect(check.checksums).toEqual([[2, 7]]);
});
