import { expect } from "vitest";
import type { Machine } from "../src/index.ts";
import { MemoryGroup } from "./memory-group.ts";

const LIST: Machine<number[], number, number> = {
  initial: [],
  apply: (list, item) => {
    list.push(item);
    if (item % 7 === 0) throw new Error("a multiple of 7");
    return { state: list, result: list.length - 1 };
  },
};

/** Appends numbers on all nodes under crashes, lost directories and partitions, and checks each outcome. */
export async function runWithFaults(seed: number): Promise<void> {
  const group = await new MemoryGroup(LIST, ["a", "b", "c"], seed).startAll();
  const { random, clock, network, names } = group;
  const pick = () => names[random.below(3)] ?? "a";
  const outcomes: Promise<number | string>[] = [];
  const submitSome = async (): Promise<void> => {
    for (let count = 0; count < 12; count += 1) {
      const node = group.node(group.running[random.below(group.running.length)] ?? "a");
      const submitted = node.submit(outcomes.length, { deadlineMs: 5 + random.below(3_000) });
      outcomes.push(submitted.catch((error) => error.details.outcome));
      await clock.advance(random.below(12));
    }
  };
  for (let round = 0; round < 8; round += 1) {
    await submitSome();
    const victim = random.below(2) === 0 ? group.byRole[0] : pick();
    const fault = random.below(4);
    if (fault < 2) await group.crash(victim);
    else if (fault === 2) network.resetConnections(group.stored(victim).peerId);
    else for (const name of names) if (name !== victim) group.stall(name, victim, random.below(2) === 0);
    await submitSome();
    await clock.advance(random.below(2) * 1_600);
    network.healAll();
    if (fault === 0) group.replaceDirectory(victim);
    // A node that has failed would show only as a start that never ends, or not at all after its next restart.
    if (fault < 2) await group.run(group.start(victim)).finally(() => expect(group.warnings).toEqual([]));
  }
  const settled = await group.run(Promise.all(outcomes));
  // An abandoned command cannot be applied after a later one of its node.
  await group.run(Promise.allSettled(names.map((name) => group.node(name).submit(-7))));
  const [list = [], ...others] = await group.run(Promise.all(names.map((name) => group.node(name).read())));
  expect(others).toEqual([list, list]);
  expect(new Set(list).size).toBe(list.length);
  expect(list.length).toBeGreaterThan(20);
  for (const [item, outcome] of settled.entries()) {
    if (typeof outcome === "number") expect(list[outcome]).toBe(item);
    else if (outcome !== "unknown" || item % 7 === 0) expect(list).not.toContain(item);
  }
}
