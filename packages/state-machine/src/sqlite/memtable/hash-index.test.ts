import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { HashIndex } from "./hash-index.ts";

/** Many records share a hash, and many hashes the low bits. */
function hashOf(position: number): number {
  return ((position % 5_000) * 0x1000_0010) >>> 0;
}

function positionsOf(index: HashIndex, hash: number): readonly number[] {
  const positions: number[] = [];
  for (let found = index.first(hash); found !== 0; found = index.next(hash)) positions.push(found);
  return positions.sort((left, right) => left - right);
}

/** The memory that buffers use after garbage collection. */
function usedBytes(): number {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  // The second collection waits until the first one has freed the memory.
  collect();
  collect();
  return process.memoryUsage().arrayBuffers;
}

test("finds each record by its hash while the table grows, and none that was removed", () => {
  const random = new SeededRandom(1);
  const index = new HashIndex();
  const present = new Map<number, Set<number>>();
  for (let position = 1; position <= 20_000; position += 1) {
    const hash = hashOf(position);
    index.add(hash, position);
    present.set(hash, (present.get(hash) ?? new Set()).add(position));
    const other = random.between(1, position);
    if (random.below(3) === 0 && present.get(hashOf(other))?.delete(other) === true) index.remove(hashOf(other), other);
    const asked = hashOf(random.between(1, position));
    expect(positionsOf(index, asked)).toEqual([...(present.get(asked) ?? [])].sort((left, right) => left - right));
  }
  for (const [hash, positions] of present) {
    expect(positionsOf(index, hash)).toEqual([...positions].sort((left, right) => left - right));
  }
  index.clear();
  for (const hash of present.keys()) expect(index.first(hash)).toBe(0);
});

test("the table stays as large as its records need when others come and go", () => {
  const index = new HashIndex();
  const hashAt = (position: number): number => Math.imul(position, 0x9e37_79b1) >>> 0;
  const before = usedBytes();
  for (let position = 1; position <= 1_000_000; position += 1) {
    index.add(hashAt(position), position);
    if (position > 1_000) index.remove(hashAt(position - 1_000), position - 1_000);
  }
  expect(index.first(hashAt(999_500))).toBe(999_500);
  expect(usedBytes() - before).toBeLessThan(1_048_576);
});
