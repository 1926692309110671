import { describe, expect, test } from "vitest";
import { completed, pending } from "../../../test/histories/operations.ts";
import { checkLinearizability } from "../../check-linearizability.ts";
import { HistoryError, unknownOutput } from "../../model.ts";
import type { Operation } from "../../history/operation.ts";
import { createMapModel } from "./map-model.ts";
import type { MapEntry, MapInput, MapOutput } from "./operations.ts";

type History = readonly Operation<MapInput, MapOutput>[];

const done = { kind: "done" } as const;
const get = (key: string): MapInput => ({ kind: "get", key });
const set = (key: string, value: number): MapInput => ({ kind: "set", key, value });
const remove = (key: string): MapInput => ({ kind: "delete", key });
const setMany = (...entries: MapEntry[]): MapInput => ({ kind: "setMany", entries });
const removeMany = (...keys: string[]): MapInput => ({ kind: "deleteMany", keys });
const scan = (...keys: string[]): MapInput => ({ kind: "scan", keys });
const was = (value: number | undefined): MapOutput => ({ kind: "value", value });
const found = (...entries: MapEntry[]): MapOutput => ({ kind: "entries", entries });
const swap = (key: string, expected: number | undefined, value: number): MapInput => {
  return { kind: "compareAndSwap", key, expected, value };
};

const kindOf = (history: History): string => checkLinearizability(createMapModel(), history).kind;

const both = setMany(["x", 1], ["y", 1]);
const bothAgain = setMany(["x", 2], ["y", 2]);

describe("map", () => {
  test.each<readonly [string, History]>([
    ["independent keys", [completed(1, [0, 1], set("x", 1), done), completed(2, [2, 3], get("y"), was(undefined))]],
    [
      "changes that return the previous value",
      [
        completed(1, [0, 1], set("x", 1), was(undefined)),
        completed(1, [2, 3], set("x", 2), was(1)),
        completed(1, [4, 5], remove("x"), was(2)),
      ],
    ],
    [
      "a swap from absence",
      [completed(1, [0, 1], swap("x", undefined, 1), { kind: "swapped" }), completed(1, [2, 3], get("x"), was(1))],
    ],
    [
      "a failed swap that returns the actual value",
      [
        completed(1, [0, 1], set("x", 1), done),
        completed(1, [2, 3], swap("x", 2, 3), { kind: "notSwapped", actual: { value: 1 } }),
      ],
    ],
    [
      "a scan after a concurrent change of many keys",
      [completed(1, [0, 9], both, done), completed(2, [1, 2], scan("x", "y"), found(["y", 1], ["x", 1]))],
    ],
    ["a scan before it", [completed(1, [0, 9], both, done), completed(2, [1, 2], scan("x", "y"), found())]],
    [
      "a deletion of many keys without an answer, seen by a scan",
      [
        completed(1, [0, 1], both, done),
        pending(2, 2, removeMany("x", "y")),
        completed(1, [3, 4], scan("x", "y"), found()),
      ],
    ],
    [
      "a deletion that counts the existing keys",
      [
        completed(1, [0, 1], set("x", 1), done),
        completed(1, [2, 3], removeMany("x", "y"), { kind: "count", count: 1 }),
      ],
    ],
  ])("good: %s", (_name, history) => {
    expect(kindOf(history)).toBe("linearizable");
  });

  test.each<readonly [string, History]>([
    [
      "a scan that sees half of a change of many keys",
      [
        completed(1, [0, 1], both, done),
        completed(2, [2, 9], bothAgain, done),
        completed(3, [3, 4], scan("x", "y"), found(["x", 2], ["y", 1])),
      ],
    ],
    [
      "a scan that sees half of a change without an answer",
      [pending(1, 0, both), completed(2, [1, 2], scan("x", "y"), found(["x", 1]))],
    ],
    [
      "two scans that see two writes in different orders",
      [
        pending(1, 0, set("x", 1)),
        pending(2, 0, set("y", 1)),
        completed(3, [1, 9], scan("x", "y"), found(["x", 1])),
        completed(4, [1, 9], scan("x", "y"), found(["y", 1])),
      ],
    ],
    [
      "a scan that misses a key",
      [completed(1, [0, 1], both, done), completed(2, [2, 3], scan("x", "y"), found(["x", 1]))],
    ],
    [
      "a scan that finds a key it was not asked for",
      [completed(1, [0, 1], both, done), completed(2, [2, 3], scan("x"), found(["x", 1], ["y", 1]))],
    ],
    [
      "a deleted key that comes back",
      [
        completed(1, [0, 1], set("x", 1), done),
        completed(1, [2, 3], remove("x"), done),
        completed(2, [4, 5], get("x"), was(1)),
      ],
    ],
    [
      "a lost update",
      [
        completed(1, [0, 9], swap("x", undefined, 1), { kind: "swapped" }),
        completed(2, [0, 9], swap("x", undefined, 2), { kind: "swapped" }),
      ],
    ],
    [
      "a deletion that counts too many keys",
      [
        completed(1, [0, 1], set("x", 1), done),
        completed(1, [2, 3], removeMany("x", "y"), { kind: "count", count: 2 }),
      ],
    ],
    [
      "a previous value that was overwritten before",
      [
        completed(1, [0, 1], set("x", 1), done),
        completed(1, [2, 3], set("x", 2), done),
        completed(2, [4, 5], set("x", 3), was(1)),
      ],
    ],
    [
      "a write without an answer that takes effect twice",
      [
        pending(1, 0, set("x", 1)),
        completed(2, [1, 2], get("x"), was(1)),
        completed(2, [3, 4], remove("x"), done),
        completed(2, [5, 6], get("x"), was(1)),
      ],
    ],
  ])("bad: %s", (_name, history) => {
    expect(kindOf(history)).toBe("violation");
  });

  test("starts with its initial entries", () => {
    const model = createMapModel({
      initialEntries: [
        ["y", 2],
        ["x", 1],
      ],
    });
    expect(checkLinearizability(model, [completed(1, [0, 1], scan("x", "y"), found(["x", 1], ["y", 2]))]).kind).toBe(
      "linearizable",
    );
    expect(model.stateText(model.initialState)).toBe("{x = 1, y = 2}");
  });

  test("checks groups of keys separately, unless a scan connects them", () => {
    const groupOf = (key: string): string => key.slice(0, 1);
    const orderCount = (history: History, options = {}): number => {
      const verdict = checkLinearizability(createMapModel(options), history);
      return verdict.kind === "linearizable" ? verdict.orders.length : 0;
    };
    const history = ["a1", "a2", "b1"].map((key, index) => completed(index, [0, 1], set(key, 1), done));
    expect(orderCount(history)).toBe(3);
    expect(orderCount(history, { groupOf })).toBe(2);
    expect(orderCount([...history, completed(9, [2, 3], scan("a1", "b1"), found(["a1", 1], ["b1", 1]))])).toBe(2);
    expect(orderCount([...history, pending(9, 2, scan("a1", "b1"))])).toBe(3);
  });

  test("a violation names its key, although scans connect several", () => {
    const history = [
      completed(1, [0, 1], both, done),
      completed(2, [2, 3], scan("x", "y"), found(["x", 1], ["y", 1])),
      completed(1, [4, 5], set("x", 2), done),
      completed(2, [6, 7], scan("x", "y"), found(["x", 1], ["y", 1])),
    ];
    const verdict = checkLinearizability(createMapModel(), history);
    expect(verdict.kind === "violation" && verdict.violation.partNames).toEqual(["x"]);
  });

  test("a scan that returns one key twice instead of another is bad, also without views", () => {
    const model = { ...createMapModel(), viewsOf: () => [] };
    const history = [completed(1, [0, 1], both, done), completed(2, [2, 3], scan("x", "y"), found(["x", 1], ["x", 1]))];
    expect(checkLinearizability(model, history).kind).toBe("violation");
  });

  test("a text and a number that print alike are not equal", () => {
    const history = [
      completed(1, [0, 1], { kind: "set", key: "x", value: "1" } as const, done),
      completed(1, [2, 3], get("x"), was(1)),
    ];
    expect(kindOf(history)).toBe("violation");
  });

  test("refuses outputs that an operation cannot give", () => {
    expect(() => kindOf([completed(1, [0, 1], get("x"), done)])).toThrow(HistoryError);
    expect(() => kindOf([completed(1, [0, 1], scan("x"), was(1))])).toThrow('"scan x" cannot answer "value"');
    expect(() => kindOf([completed(1, [0, 1], swap("x", 1, 2), done)])).toThrow(HistoryError);
    expect(() => kindOf([completed(1, [0, 1], setMany(["x", 1]), was(1))])).toThrow(HistoryError);
  });

  test("describes operations", () => {
    const { operationText } = createMapModel();
    expect(operationText(get("x"), was(undefined))).toBe("get x -> absent");
    expect(operationText(set("a key", 1), done)).toBe('set "a key" = 1 -> done');
    expect(operationText(both, unknownOutput)).toBe("set x = 1, y = 1 at once -> ?");
    expect(operationText(removeMany("x", "y"), { kind: "count", count: 1 })).toBe("delete x, y at once -> 1 deleted");
    expect(operationText(swap("x", undefined, 1), { kind: "notSwapped", actual: { value: 4 } })).toBe(
      "swap x from absent to 1 -> not swapped, was 4",
    );
    expect(operationText(scan("x"), found(["x", 1]))).toBe("scan x -> {x = 1}");
  });
});
