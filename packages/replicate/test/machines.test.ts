import { expect, test } from "vitest";
import type { Machine } from "../src/index.ts";
import { limits } from "../src/limits.ts";
import { IdTable } from "../src/machine/id-table.ts";
import { stateToJson, valueToJson } from "../src/machine/json.ts";
import { EMPTY_SNAPSHOT } from "../src/machine/machine-state.ts";
import { decodeSnapshot, encodeSnapshot } from "../src/wire/snapshot.ts";
import { COUNTER, MemoryGroup } from "./memory-group.ts";

type Loose = { count: number; padding: string; extra?: unknown };

const MISTAKES: Record<string, (state: Loose) => unknown> = {
  none: (state) => ({ state, result: state.count }),
  throws: () => JSON.parse("{"),
  "throws no error": () => {
    throw Object.create(null) as unknown;
  },
  promise: async (state) => {
    await Promise.resolve();
    state.count += 100;
    throw new Error("later");
  },
  "bare state": (state) => state,
  "result is a Set": (state) => ({ state, result: new Set() }),
  "stores a Map": (state) => ({ state: Object.assign(state, { extra: new Map() }) }),
  repairs: ({ count, padding }) => ({ state: { count, padding } }),
};

function careless(paddingLength: number): Machine<Loose, string, unknown> {
  return {
    initial: { count: 0, padding: "x".repeat(paddingLength) },
    apply: (state, mistake) => {
      state.count += 1;
      return MISTAKES[mistake]?.(state) as never;
    },
  };
}

test.each([0, 10_000])("a failed command changes nothing on any node, with a state of %i bytes", async (length) => {
  const group = await new MemoryGroup(careless(length)).startAll();
  const mistakes = ["throws", "throws no error", "promise", "bare state", "result is a Set"];
  for (const [position, mistake] of mistakes.entries()) {
    await group.run(group.node("b").submit("none"));
    const calls = ["none", mistake, "none"].map((command) => group.node("a").submit(command));
    expect(await group.run(Promise.allSettled(calls))).toMatchObject([
      { value: 3 * position + 2 },
      { reason: { code: "invalid_request", details: { outcome: "not_applied" } } },
      { value: 3 * position + 3 },
    ]);
  }
  for (const name of group.names) expect(await group.run(group.node(name).read(({ count }) => count))).toBe(15);
});

test("a corrected apply does not apply a refused command after a crash", async () => {
  const broken = { ...COUNTER, apply: () => JSON.parse("{") };
  const group = await new MemoryGroup<number, number, number>(broken, ["a"]).startAll();
  await expect(group.run(group.node("a").submit(1))).rejects.toMatchObject({ cause: expect.any(SyntaxError) });
  await group.crash("a");
  expect((await group.run(group.start("a", { machine: COUNTER }))).readLocal()).toBe(0);
});

test("a command that puts a Map into a small JSON state is refused", async () => {
  const group = await new MemoryGroup(careless(0), ["a"]).startAll();
  await expect(group.run(group.node("a").submit("stores a Map"))).rejects.toThrow("state.extra is an instance of Map");
  group.node("a").readLocal().count = 9;
  group.node("a").readLocal((state) => state).count = 9;
  expect(group.node("a").readLocal()).toEqual({ count: 0, padding: "" });
});

test("a constant that two commands store is treated alike by a node that restarts between them", async () => {
  const EMPTY: never[] = [];
  const apply = (state: object, key: string) => ({ state: { ...state, [key]: EMPTY } });
  const group = await new MemoryGroup({ initial: {}, apply }).startAll();
  await group.run(group.node("a").submit("x"));
  await group.run(group.close("a"));
  await group.run((await group.run(group.start("a"))).submit("y"));
  expect(await group.run(group.node("b").read())).toEqual({ x: [], y: [] });
});

test("a large state that cannot be saved keeps its log, until a command repairs it", async () => {
  const group = await new MemoryGroup(careless(9_000), ["a"]).startAll();
  const submit = async (command: string, count: number) => {
    for (let done = 0; done < count; done += 1) await group.run(group.node("a").submit(command));
  };
  await submit("none", 1);
  await submit("stores a Map", 30);
  expect(group.warnings).toEqual([expect.stringContaining("state.extra is an instance of Map")]);
  await group.crash("a");
  await group.startAll();
  expect(group.node("a").readLocal()).toMatchObject({ count: 31, extra: new Map() });
  await submit("repairs", 20);
  expect(group.stored("a").disk.entryIndexes[0]).toBeGreaterThan(30);
});

test("save and load keep a Map, and a load that cannot read the snapshot is refused", async () => {
  const machine: Machine<Map<string, number>, string, undefined> = {
    initial: new Map(),
    apply: (state, key) => ({ state: state.set(key, state.size) }),
    save: (state) => JSON.stringify([...state]),
    load: (saved) => new Map(JSON.parse(saved.toString())),
  };
  const group = await new MemoryGroup(machine, ["a"]).startAll();
  await group.run(group.node("a").submit("é"));
  await group.run(group.close("a"));
  await group.startAll();
  expect([group.node("a").readLocal(), machine.initial]).toEqual([new Map([["é", 0]]), new Map()]);
  await group.run(group.close("a"));
  const picky = { ...machine, load: (saved: Buffer) => (saved.length > 2 ? JSON.parse("{") : new Map()) };
  await expect(group.run(group.start("a", { machine: picky }))).rejects.toThrow("cannot be loaded");
});

test("JSON refuses what it would change, and names the place", () => {
  const shared = {};
  const cycle: unknown[] = [];
  cycle.push(cycle);
  for (const value of [new Date(0), new Uint8Array(), Number.NaN, 1n, () => {}, [undefined], cycle]) {
    expect(() => valueToJson("command", { a: [value] })).toThrow("command.a[0]");
  }
  for (const value of [{ b: undefined }, Object.create(null), [shared, shared], { [Symbol()]: 1 }]) {
    expect(() => valueToJson("command", value)).not.toThrow();
    expect(() => stateToJson({ a: value })).toThrow("state.a");
  }
  expect(stateToJson([Object.freeze(shared), shared])).toBe("[{},{}]");
});

test("the oldest ids are forgotten, and all others fit into a snapshot", () => {
  const table = new IdTable([]);
  const text = "x".repeat(limits.idCharactersMax / 4);
  for (const id of "abcdef") table.once(id, "", () => ({ kind: "applied", text }));
  expect(table.entries().map(([id]) => id)).toEqual(["d", "e", "f"]);
  for (let id = 0; id <= limits.idsMax; id += 1) table.once(String(id), "", () => ({ kind: "applied", text: "" }));
  expect(table.entries()[0]?.[0]).toBe("1");
  const ids = table.entries();
  expect(decodeSnapshot(encodeSnapshot({ ...EMPTY_SNAPSHOT, ids })).ids.length).toBe(limits.idsMax);
});
