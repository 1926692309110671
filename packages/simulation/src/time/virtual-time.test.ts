import { expect, test } from "vitest";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { MachineClock } from "../machine/machine-clock.ts";
import { VirtualTime } from "./virtual-time.ts";

test("events run when they are due (ST1), and promises settle in between", async () => {
  const time = new VirtualTime(new SeededRandom(1));
  const seen: string[] = [];
  time.after(30, () => seen.push(`late at ${time.nowUs}`));
  time.after(10, () => {
    seen.push(`early at ${time.nowUs}`);
    void Promise.resolve()
      .then(() => Promise.resolve())
      .then(() => seen.push(`settled at ${time.nowUs}`));
  });
  const cancel = time.after(20, () => seen.push("cancelled"));
  cancel();
  expect(await time.runUntil(() => false, 25)).toBe("timeUp");
  expect(time.nowUs).toBe(25);
  expect(await time.runUntil(() => false, 100)).toBe("idle");
  expect(seen).toEqual(["early at 10", "settled at 10", "late at 30"]);
});

test("the seed decides the order of events at the same time (ST2)", async () => {
  const orderOf = async (seed: number): Promise<string> => {
    const time = new VirtualTime(new SeededRandom(seed));
    let order = "";
    for (const name of "abcdefgh") time.after(5, () => (order += name));
    await time.pass(10);
    return order;
  };
  expect(await orderOf(1)).toBe(await orderOf(1));
  expect(await orderOf(1)).not.toBe(await orderOf(2));
});

test("time stops during real work (ST3)", async () => {
  const time = new VirtualTime(new SeededRandom(1));
  const seen: string[] = [];
  time.after(1, () => {
    void time
      .hold(new Promise((resolve) => setTimeout(resolve, 5)))
      .then(() => seen.push(`real work done at ${time.nowUs}`));
  });
  time.after(2, () => seen.push("next"));
  await time.pass(10);
  expect(seen).toEqual(["real work done at 1", "next"]);
});

test("a fast clock shows more time, and its timers are shorter", () => {
  const clock = new MachineClock(0, 0);
  const endFirst = clock.overrideRate(100_000, 1_000_000);
  expect(clock.localUs(2_000_000)).toBe(2_100_000);
  expect(clock.virtualDelayUs(1_100_000)).toBe(1_000_000);
  const endSecond = clock.overrideRate(-500_000, 2_000_000);
  expect(clock.localUs(4_000_000)).toBe(3_100_000);
  endSecond(4_000_000);
  expect(clock.localUs(5_000_000)).toBe(4_200_000);
  endFirst(5_000_000);
  expect(clock.localUs(6_000_000)).toBe(5_200_000);
});
