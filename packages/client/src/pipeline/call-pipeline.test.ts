import { expect, test } from "vitest";
import { open, WRITTEN } from "../../test/manual-session.ts";
import { set } from "../../test/scripted-cluster.ts";

test("CO4, CO6: a call begins after the earlier write, and a later write waits for all its sub-requests", async () => {
  const { pipeline, write, writes, sent } = await open();
  write("a");
  const call = pipeline.run({ access: "write", keys: ["a"] }, async (subOptions) => {
    await pipeline.write(set("first part"), subOptions);
    await pipeline.write(set("second part"), subOptions);
  });
  write("a");
  for (let count = 1; count <= 3; count += 1) {
    expect(writes).toHaveLength(count);
    await writes.at(-1).answer(WRITTEN);
  }
  await call;
  expect(sent()).toEqual(["a 7:2", "first part 7:3", "second part 7:4", "a 7:5"]);
});

test("CO11: a call does not inherit the waits of an earlier call that has ended", async () => {
  const { clock, write, sent } = await open();
  write("a", {}, new Promise(() => {}));
  write({ kind: "deleteMulti", keys: ["a", "b"] }, { deadlineMs: 100 });
  write("b");
  write("a");
  expect(sent()).toEqual([]);
  await clock.advance(100);
  expect(sent()).toEqual(["b 7:2"]);
});

test("CO12: a revocation follows the writes under its lease, and later writes of their keys follow it", async () => {
  const { write, writes } = await open();
  for (const key of "ab") write({ ...set(key), leaseId: 5 });
  write({ kind: "leaseRevoke", leaseId: 5 });
  for (const key of "ac") write(key);
  expect(writes.map(({ session }) => new Set(session.after))).toEqual(
    [[], [], [2, 3], [4], []].map((after) => new Set(after)),
  );
});
