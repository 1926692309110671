import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { stateMachineLimits } from "../limits.ts";
import { ResultWindow } from "./result-window.ts";
import type { KeptResult } from "./session-row.ts";

const { sessionWindowMax } = stateMachineLimits;
const resultAt = (sequence: number): KeptResult => ({ sequence, digest: 0, revision: 1 });

test.each([0, 2 ** 32 - 500, Number.MAX_SAFE_INTEGER - 5_000])(
  "holds what a map would hold, from number %i on",
  (start) => {
    const random = new SeededRandom(1);
    const window = new ResultWindow();
    const expected = new Map<number, KeptResult>();
    let acknowledged = start;
    for (let step = 0; step < 4_000; step += 1) {
      const sequence = acknowledged + random.between(1, random.pick([4, sessionWindowMax]));
      expect(window.get(sequence)).toBe(expected.get(sequence));
      if (!expected.has(sequence)) {
        const result = resultAt(sequence);
        window.add(result);
        expected.set(sequence, result);
      }
      if (random.below(3) === 0) {
        acknowledged += 1;
        expect(window.take(acknowledged)).toBe(expected.get(acknowledged));
        expected.delete(acknowledged);
      }
      expect(window.size).toBe(expected.size);
    }
    expect(window.list()).toEqual([...expected.values()].sort((left, right) => left.sequence - right.sequence));
  },
);

test("MS1: a number has one result", () => {
  const window = new ResultWindow();
  window.add(resultAt(3));
  expect(() => window.add(resultAt(3))).toThrow("MS1");
});
