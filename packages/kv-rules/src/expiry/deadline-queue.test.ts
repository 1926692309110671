import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { DeadlineQueue } from "./deadline-queue.ts";

test("a queue returns the keys with the earliest current deadlines, each once, and keeps them", () => {
  const random = new SeededRandom(1);
  const [queue, deadlines] = [new DeadlineQueue(), new Map<string, number>()];
  const isCurrent = ({ key, deadlineMs }: { key: string; deadlineMs: number }) => deadlines.get(key) === deadlineMs;
  for (let round = 0; round < 2_000; round += 1) {
    const item = { key: `k${random.below(50)}`, deadlineMs: random.between(1, 20) };
    queue.add(item);
    deadlines.set(item.key, item.deadlineMs);
    if (random.below(4) === 0) deadlines.delete(`k${random.below(50)}`);
    const [countMax, byMs] = [random.below(12), random.below(21)];
    const due = [...deadlines.values()].filter((ms) => ms <= byMs).sort((left, right) => left - right);
    const first = queue.first(countMax, byMs, isCurrent);
    expect(first.map(({ deadlineMs }) => deadlineMs)).toEqual(due.slice(0, countMax));
    expect(new Set(first.filter(isCurrent).map(({ key }) => key)).size).toBe(first.length);
    expect(queue.floorMs).toBeLessThanOrEqual(Math.min(...deadlines.values()));
  }
  queue.first(Infinity, Infinity, isCurrent);
  expect(queue.size).toBe(deadlines.size);
});
