import { expect, test } from "vitest";
import { SeededRandom } from "../deterministic/seeded-random.ts";
import { MinHeap } from "./min-heap.ts";

test("a heap gives up exactly the items through a bound, in order", () => {
  const random = new SeededRandom(1);
  const heap = new MinHeap<number>((left, right) => left < right);
  let held: number[] = [];
  for (let bound = 0; bound <= 1_100; bound += 10) {
    const added = Array.from({ length: 20 }, () => random.below(1_100));
    for (const item of added) heap.add(item);
    held = [...held, ...added].sort((left, right) => left - right);
    expect([heap.first, heap.size]).toEqual([held[0], held.length]);
    expect([...heap.takeWhile((item) => item <= bound)]).toEqual(held.filter((item) => item <= bound));
    held = held.filter((item) => item > bound);
  }
  expect([heap.first, heap.size]).toEqual([undefined, 0]);
});
