import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { RealSwapRegister } from "../test/objects/real-objects.ts";
import { recordRun } from "../test/histories/recorded-run.ts";
import { completed, pending } from "../test/histories/operations.ts";
import { checkLinearizability } from "./check-linearizability.ts";
import { HistoryError, refused, type Model } from "./model.ts";
import { createCounterModel } from "./models/counter-model.ts";
import { createLockModel } from "./models/lock-model.ts";
import { createMapModel } from "./models/map/map-model.ts";
import type { MapInput, MapOutput } from "./models/map/operations.ts";
import { createRegisterModel } from "./models/register-model.ts";
import { createSwapRegisterModel } from "./models/swap-register-model.ts";
import type { Operation } from "./history/operation.ts";

const read = { kind: "read" } as const;
const write = (value: number) => ({ kind: "write", value }) as const;
const register = createRegisterModel<number>(0);
const done = { kind: "done" } as const;

describe("refuses histories that cannot have been recorded", () => {
  test.each([
    ["a return before its call", [completed(1, [5, 4], read, 0)], "returned at 4, before it was invoked at 5"],
    ["a call without a finite time", [pending(1, NaN, read)], "invoked at NaN"],
    [
      "a return without a finite time",
      [completed(1, [0, Infinity], read, 0)],
      "if it never returned, its outcome is unknown",
    ],
  ])("%s", (_name, history, message) => {
    expect(() => checkLinearizability(register, history)).toThrow(HistoryError);
    expect(() => checkLinearizability(register, history)).toThrow(message);
  });

  test("an unknown kind of outcome, which would otherwise be ignored", () => {
    const history = JSON.parse(
      '[{"processId":1,"input":{"kind":"write","value":1},"invokedAt":0,"outcome":{"kind":"ok","returnedAt":1}}]',
    ) as never;
    expect(() => checkLinearizability(register, history)).toThrow('operation 0 (process 1) has the outcome "ok"');
  });

  test.each<readonly [string, Model<never, never, never>]>([
    ["register", createRegisterModel(0)],
    ["compare-and-swap register", createSwapRegisterModel(0)],
    ["counter", createCounterModel()],
    ["lock", createLockModel()],
    ["map", createMapModel()],
  ] as never)("an operation that a %s does not have, which would otherwise count as another one", (_name, model) => {
    const history = [completed(1, [0, 1], { kind: "cas", key: "x", expected: 0, value: 1 }, true)] as never;
    expect(() => checkLinearizability(model, history)).toThrow('the model knows no operation {"kind":"cas"');
  });

  test("overlapping calls of one process, if processes are sequential", () => {
    const history = [completed(1, [0, 5], read, 0), completed(2, [1, 2], read, 0), completed(1, [4, 6], read, 0)];
    const message = "process 1 invoked operation 2 at 4, before operation 0 had returned at 5";
    expect(() => checkLinearizability(register, history, { areProcessesSequential: true })).toThrow(message);
    expect(checkLinearizability(register, history).kind).toBe("linearizable");
    const withoutAnswer = [completed(1, [0, 5], read, 0), pending(1, 3, write(1))];
    expect(() => checkLinearizability(register, withoutAnswer, { areProcessesSequential: true })).toThrow(HistoryError);
  });

  test("a sequential process may call at the time of its last return, and after an unknown outcome", () => {
    const history = [completed(1, [0, 5], read, 0), pending(1, 5, write(1)), completed(1, [6, 7], read, 0)];
    expect(checkLinearizability(register, history, { areProcessesSequential: true }).kind).toBe("linearizable");
  });
});

describe("limits", () => {
  const random = new SeededRandom(3);
  const shape = { operationCount: 400, processCount: 12, unknownPercent: 10, spread: 12 };
  const nextInput = () => (random.below(2) === 0 ? read : write(random.below(3)));
  const good = recordRun(new RealSwapRegister(), nextInput, random, shape);
  const model = createSwapRegisterModel<number>(0);

  test.each(["stepsMax", "configurationsMax"] as const)("beyond %s the verdict is undecided", (limit) => {
    expect(checkLinearizability(model, good).kind).toBe("linearizable");
    const verdict = checkLinearizability(model, good, { [limit]: 100 });
    expect(verdict).toMatchObject({ kind: "undecided", unfinished: [{ operationCount: expect.any(Number), limit }] });
    expect(verdict.steps).toBeLessThan(1_000);
  });

  test.each(["stepsMax", "configurationsMax", "shrinkStepsMax"])(
    "%s must not be NaN, which would never be reached",
    (limit) => {
      expect(() => checkLinearizability(model, good, { [limit]: NaN })).toThrow(RangeError);
    },
  );

  test("a bad part is reported although another part is undecided", () => {
    const history: Operation<MapInput, MapOutput>[] = good.map((operation) => {
      const { processId, invokedAt, input, outcome } = operation;
      if (input.kind === "write") {
        const returned = outcome.kind === "returned" ? { ...outcome, output: done } : outcome;
        return { processId, invokedAt, input: { kind: "set", key: "big", value: input.value }, outcome: returned };
      }
      return pending(processId, invokedAt, { kind: "get", key: "big" });
    });
    const seen = { kind: "value", value: 9 } as const;
    const bad = [...history, completed("late", [0, 1], { kind: "get", key: "small" } as const, seen)];
    const verdict = checkLinearizability(createMapModel(), bad, { stepsMax: 50 });
    expect(verdict.kind === "violation" && verdict.violation.partNames).toEqual(["small"]);
    expect(checkLinearizability(createMapModel(), history, { stepsMax: 50 }).kind).toBe("undecided");
  });

  test("a violation is reported although no steps are left for shrinking it", () => {
    const history = [
      completed(1, [0, 1], write(1), undefined),
      completed(1, [2, 3], read, 1),
      completed(2, [4, 5], read, 7),
    ];
    const large = checkLinearizability(register, history, { shrinkStepsMax: 0 });
    const small = checkLinearizability(register, history);
    expect(large.kind === "violation" && large.violation.conflict.length).toBe(3);
    expect(small.kind === "violation" && small.violation.conflict).toEqual([history[2]]);
  });

  test("a history of 20,000 operations does not exhaust the stack", () => {
    const history = Array.from({ length: 20_000 }, (_, index) => {
      return completed(index % 7, [index, index], { kind: "increment", by: 1 } as const, index + 1);
    });
    const spread = history.map((operation, index) => ({
      ...operation,
      invokedAt: 2 * index,
      outcome: { kind: "returned" as const, output: index + 1, returnedAt: 2 * index + 1 },
    }));
    const verdict = checkLinearizability(createCounterModel(), spread);
    expect(verdict.kind === "linearizable" && verdict.orders[0]?.length).toBe(20_000);
    expect(verdict.steps).toBe(20_000);
  });
});

describe("impossible answers", () => {
  test("end the search at once, although many writes are concurrent (HS6)", () => {
    const writes = Array.from({ length: 16 }, (_, index) => completed(index, [10, 20], write(10 + index), undefined));
    const early = completed("writer", [0, 1], write(1), undefined);
    const stale = completed("reader", [10, 20], read, 2);
    const verdict = checkLinearizability(register, [early, ...writes, stale], { shrinkStepsMax: 0 });
    expect(verdict.kind).toBe("violation");
    expect(verdict.steps).toBeLessThan(100);
  });

  test("end a branch as soon as a write was placed too early (HS7)", () => {
    const set = (key: string, value: number) => ({ kind: "set", key, value }) as const;
    const history: Operation<MapInput, MapOutput>[] = [
      completed("slow", [0, 50], set("x", 1), done),
      completed("quick", [1, 2], set("x", 2), done),
      ...Array.from({ length: 14 }, (_, index) => completed(index, [10, 20], set("y", index), done)),
      completed("reader", [30, 40], { kind: "get", key: "x" }, { kind: "value", value: 1 }),
    ];
    const verdict = checkLinearizability(createMapModel({ groupOf: () => "all" }), history);
    expect(verdict.kind).toBe("linearizable");
    expect(verdict.steps).toBeLessThan(2_000);
  });
});

describe("operations without an answer", () => {
  test("a hundred writes that no read saw cost few steps (HS2, HS3)", () => {
    const unseen = Array.from({ length: 100 }, (_, index) => pending(index, 0, write(100 + index)));
    const seen = [1, 2, 3].map((value, index) =>
      completed("writer", [3 * index, 3 * index + 1], write(value), undefined),
    );
    const stale = completed("reader", [20, 21], read, 2);
    const verdict = checkLinearizability(register, [...unseen, ...seen, stale]);
    expect(verdict.kind).toBe("violation");
    expect(verdict.steps).toBeLessThan(500);
  });
});

describe("violations", () => {
  const writes = Array.from({ length: 60 }, (_, index) =>
    completed("writer", [10 * index, 10 * index + 5], write(index + 1), undefined),
  );
  const reads = Array.from({ length: 60 }, (_, index) =>
    completed("reader", [10 * index + 6, 10 * index + 9], read, index + 1),
  );
  const stale = completed("other", [605, 606], read, 20);
  const verdict = checkLinearizability(register, [...writes, ...reads, stale]);
  if (verdict.kind !== "violation") throw new Error("the read is stale");
  const { violation } = verdict;

  test("name only the answers that contradict each other, here 3 of 121", () => {
    expect(violation.conflict.length).toBe(3);
    expect(violation.conflict).toContain(stale);
    expect(violation.conflict.length + violation.others.length).toBe(121);
    expect(violation.endsAt).toBe(606);
    expect(violation.deadEnd.stuck).toEqual([stale]);
  });

  test("name the recorded operations, not copies", () => {
    const recorded = new Set<unknown>([...writes, ...reads, stale]);
    const { conflict, others, deadEnd } = violation;
    for (const operation of [...conflict, ...others, ...deadEnd.order, ...deadEnd.stuck]) {
      expect(recorded.has(operation)).toBe(true);
    }
  });

  test("are the same every time", () => {
    expect(checkLinearizability(register, [...writes, ...reads, stale])).toEqual(verdict);
  });
});

/** A first-in first-out queue with the required members of a model alone. */
const queue: Model<readonly number[], { readonly add: number } | "take", number | undefined> = {
  name: "queue",
  initialState: [],
  step: (state, input, output) => {
    if (input !== "take") return [...state, input.add];
    return typeof output === "symbol" || output === state[0] ? state.slice(1) : refused;
  },
  stateKey: (state) => state.join(),
  stateText: (state) => state.join(", "),
  operationText: (input, output) => `${JSON.stringify(input)} ${String(output)}`,
};

describe("custom models", () => {
  test.each<readonly [string, "linearizable" | "violation", readonly number[]]>([
    ["values in order", "linearizable", [1, 2]],
    ["values out of order", "violation", [2, 1]],
    ["a value taken twice", "violation", [1, 1]],
  ])("%s", (_name, expected, taken) => {
    const takes = taken.map((value, index) => completed(1, [10 + index * 2, 11 + index * 2], "take" as const, value));
    const history = [completed(1, [0, 1], { add: 1 }, undefined), pending(2, 2, { add: 2 }), ...takes];
    expect(checkLinearizability(queue, history).kind).toBe(expected);
  });
});
