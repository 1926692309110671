import { is, signature } from "@aspenjs/kv/internal";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { publicClass, publicObject, sync, timed, passThrough } from "./method-table.ts";

const echo = async (...given) => given;
const KEY = signature('get("a")', { key: is.string, options: is.nullable(is.object({})) });

function recordingTracer() {
  const operations = [];
  return { operations, call: ({ operation }, call) => (operations.push(operation), call()) };
}

test("a wrong argument rejects, or throws if the row is synchronous, and the implementation does not run", async () => {
  const implementation = vi.fn<() => void>();
  const object = publicObject({ get: KEY, name: sync(1) }, { get: implementation, name: implementation });
  await expect(object.get(1)).rejects.toThrow('key must be a string, not a number. Example: get("a")');
  await expect(object.get("a", {}, 3)).rejects.toThrow("would ignore argument 3");
  await expect(Array.fromAsync(object.get(1))).rejects.toThrow("key must be a string");
  expect(() => object.name("a", "b")).toThrow("would ignore argument 2");
  expect(implementation).not.toHaveBeenCalled();
});

test("an error that the implementation throws becomes a rejection", async () => {
  const object = publicObject({ get: passThrough(1) }, { get: () => expect.fail("broken") });
  await expect(object.get("a")).rejects.toThrow("broken");
});

test("null as the options becomes undefined, and the implementation stays unchanged", async () => {
  const implementation = { get: echo, name: "kept" };
  const object = publicObject({ get: KEY }, implementation);
  expect(await object.get("a", null)).toEqual(["a", undefined]);
  expect([object.name, implementation.get]).toEqual(["kept", echo]);
});

test("deadlineMs becomes a signal only in a timed row, at the position that the row names", async () => {
  const clock = createVirtualClock();
  const untilAborted = ({ signal }) =>
    new Promise((resolve) => signal.addEventListener("abort", () => resolve("late")));
  const table = { first: timed(2, { optionsIndex: 0 }), own: passThrough(1) };
  const object = publicObject(table, { first: untilAborted, own: echo }, { clock });
  expect(await object.own({ deadlineMs: 5 })).toEqual([{ deadlineMs: 5 }]);
  expect(await clock.settle(object.first({ deadlineMs: 5 }, "second"))).toBe("late");
  expect(clock.nowMs()).toBe(5);
});

test("each call makes a span, unless its row is synchronous or has span: false", async () => {
  const tracer = recordingTracer();
  const table = { add: passThrough(1), quiet: { ...passThrough(1), span: false }, name: sync(1) };
  const object = publicObject(table, { add: echo, quiet: echo, name: echo }, { tracer, group: "counter" });
  await Promise.all([object.add(1), object.quiet(1), object.name(1)]);
  expect(tracer.operations).toEqual(["counter.add"]);
});

test("the methods of a class take the scope from their instance", async () => {
  class View {
    static {
      publicClass({ get: KEY }, this.prototype, (view) => view.scope);
    }
    constructor(scope) {
      this.scope = scope;
    }
    async get() {
      return this;
    }
  }
  const tracer = recordingTracer();
  const [traced, plain] = [new View({ tracer }), new View(undefined)];
  expect(await traced.get("a")).toBe(traced);
  expect(await plain.get("a")).toBe(plain);
  expect(tracer.operations).toEqual(["get"]);
});
