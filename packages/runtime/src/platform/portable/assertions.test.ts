import { expect, test } from "vitest";
import * as native from "../node/assertions.ts";
import * as portable from "./assertions.ts";

class Box {
  readonly a = 1;
}

/** No two of them are equal. */
const values = (): unknown[] => [
  ...[undefined, null, 0, -0, Number.NaN, 1, 1n, "1", "", false],
  ...[[], [undefined], Object.assign([], { length: 1 }), [1, 2], [2, 1], [[1]], [[2]]],
  ...[{}, { a: 1 }, { a: 2 }, { a: undefined }, { b: undefined }, { a: 1, b: 1 }, { [Symbol.for("a")]: 1 }, new Box()],
  ...[Uint8Array.of(1), Uint8Array.of(1, 2).subarray(1), Uint8Array.of(1, 0), Int8Array.of(1), Buffer.of(1)],
  ...[new Set(), new Set([1]), new Set([{ a: 1 }, { a: 1 }]), new Set([{ a: 1 }, { a: 2 }])],
  ...[new Map(), new Map([[1, 2]]), new Map([[1, 3]]), new Map([[2, 2]])],
  ...[new Error("a"), new Error("b"), new TypeError("a"), new Error("a", { cause: 1 })],
];

function passes(assertion: () => void): boolean {
  try {
    assertion();
    return true;
  } catch (error) {
    expect((error as Error).name).toMatch(/^Assertion/);
    return false;
  }
}

test("each assertion fails for the same values as on Node.js", () => {
  for (const left of values()) {
    expect(passes(() => portable.ok(left))).toBe(Boolean(left));
    for (const right of values()) {
      for (const name of ["equal", "notEqual", "deepEqual"] as const) {
        const [ours, theirs] = [portable, native].map((platform) =>
          passes(() => platform[name](left, right, "differs")),
        );
        expect(ours, `${name}(${native.show(left)}, ${native.show(right)})`).toBe(theirs);
      }
    }
  }
});

test("the order of properties and of the items of a set does not count", () => {
  expect(portable.isDeepEqual({ a: new Set([1, 2]), b: 1 }, { b: 1, a: new Set([2, 1]) })).toBe(true);
});

test("objects with hidden content fail instead of being equal", () => {
  expect(() => portable.isDeepEqual(new Date(1), new Date(2))).toThrow("cannot compare");
});

test("rejects fails for a result and for another error", async () => {
  const isWanted = (error: unknown): boolean => error instanceof TypeError;
  await portable.rejects(Promise.reject(new TypeError("wanted")), isWanted);
  await expect(portable.rejects(Promise.reject(new Error("other")), isWanted)).rejects.toThrow("got Error: other");
  await expect(portable.rejects(Promise.resolve(), isWanted)).rejects.toThrow("the call succeeded");
});

test("a message shows both values, and only the start of a large one", () => {
  const fail = (): void => portable.deepEqual({ value: new Uint8Array(1_000_000) }, ["a"], "the entry");
  expect(fail).toThrow('the entry: expected ["a"], got { value: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, …] }');
});
