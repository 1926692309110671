import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { checkCall } from "../src/check-call.ts";
import { coverageProblems } from "../src/coverage.ts";
import { subject } from "../src/table.ts";

/** A list of byte strings that defends itself, except for one fault. */
function listWith(fault: string) {
  const items: Uint8Array[] = [];
  const check = (bytes: unknown, options: { times?: unknown } | undefined): void => {
    const times = options?.times;
    if (fault !== "ignores an unknown field" && Object.hasOwn(Object(options), "unknownField")) {
      throw new AspenError("invalid_request", "wrong");
    }
    if (fault === "takes a fraction" && typeof times === "number" && times % 1 === 0.5) return;
    if (bytes instanceof Uint8Array && Number.isInteger(times) && (times as number) > 0) return;
    if (fault === "stores before it checks") items.push(new Uint8Array(0));
    throw fault === "has no code" ? new TypeError("wrong") : new AspenError("invalid_request", "wrong");
  };
  const add = async (bytes: Uint8Array, options: { times: number }): Promise<Uint8Array> => {
    await Promise.resolve(check(bytes, options));
    const item = fault === "keeps the argument" ? bytes : bytes.slice();
    items.push(item);
    return fault === "returns its own bytes" ? item : item.slice();
  };
  const addOrThrow: typeof add = (bytes, options) => {
    check(bytes, options);
    return add(bytes, options);
  };
  return { items, add: fault === "throws" ? addOrThrow : add, clear() {} };
}

function subjectWith(fault: string) {
  return subject({
    setUp: () => listWith(fault),
    stored: (list) => list.items,
    objects: (list) => ({ List: list }),
    calls: {
      "List.add": {
        args: () => [Uint8Array.of(1, 2), { times: 1 }],
        run: (list, bytes, options) => list.add(bytes, options),
      },
    },
  });
}

async function problemsWith(fault: string): Promise<string> {
  const list = subjectWith(fault);
  const reports = await Promise.all(
    Object.values(list.calls).map((call) => checkCall("List.add", list, call, { seed: 1, samples: 2 })),
  );
  return reports.flatMap(({ problems }) => problems).join("\n");
}

test("a function that defends itself has no problems", async () => {
  expect(await problemsWith("none")).toBe("");
});

test.each([
  ["takes a fraction", /^1\.times as fraction .*: was accepted/],
  ["stores before it checks", /^the wrong calls changed what is stored$/],
  ["ignores an unknown field", /^1 as unknownField .*: was accepted/],
  ["has no code", /failed without a code/],
  ["throws", /threw, and did not reject$/],
  ["keeps the argument", /^it keeps the caller's bytes$/],
  ["returns its own bytes", /^changing its result changes what is stored$/],
])("finds a function that %s", async (fault, problem) => {
  expect(await problemsWith(fault)).toMatch(problem);
});

test("names the functions and methods without a row, and the rows without a function", async () => {
  const table = { subjects: { list: subjectWith("none") }, unchecked: { removed: "a reason" } };
  expect(await coverageProblems([["openList", listWith]], table)).toEqual([
    "openList is public, and has no row",
    "List.clear is public, and has no row",
    "removed is neither exported nor among the objects",
  ]);
});
