import { expect, test } from "vitest";
import { MemoryDashboard } from "../../test/memory-dashboard.ts";
import { TAB_KEYS, tabsOf } from "../state/dashboard-model.ts";
import { SCREENS } from "./screens.ts";

const NAMES = tabsOf(SCREENS).map(({ name }) => name);

function command(text: string): readonly string[] {
  return [":", ...Array.from(text), "enter"];
}

async function start() {
  const table = { columns: ["key"], rows: [["a/b/c"]], isTruncated: false, consistency: "linearizable", revision: 1 };
  const memory = await MemoryDashboard.start({ client: { sql: { query: () => Promise.resolve(table as never) } } });
  const { leaseId } = await memory.store.write({ kind: "leaseGrant", ttlMs: 3_600_000 });
  for (const key of ["a/b/c", "a/b/d"]) await memory.store.write({ kind: "set", key, value: Buffer.of(1), leaseId });
  const send = (keys: readonly string[]): string => {
    for (const press of keys) memory.dashboard.dispatch({ kind: "pressed", press });
    return memory.dashboard.model.screen;
  };
  return { memory, send };
}

test.each(NAMES)("US3: one Esc leads back to %s from every screen, however it was opened", async (from) => {
  const { send } = await start();
  for (const [at, to] of NAMES.entries()) {
    if (to === from) continue;
    const ways = [command(to), command(`${to} a/b/`), TAB_KEYS.slice(at, at + 1)];
    for (const way of ways) {
      expect([send(command(from)), send(way), send(["esc"]), send(["-"]), send(["esc"])]).toEqual([
        from,
        to,
        from,
        to,
        from,
      ]);
    }
  }
});

test.each([
  ["cluster", ["enter"], "events"],
  ["leases", ["enter"], "keys"],
  ["keys a/b/c", ["L"], "leases"],
  ["sql", ["s", "enter", "esc", "enter"], "keys"],
  ["keys", ["0"], "locks"],
])("US3: from %s, %j leads to %s, and one Esc back", async (from, keys, to) => {
  const { memory, send } = await start();
  await memory.press(...command(from));
  const before = send([]);
  await memory.press(...keys);
  expect([send([]), send(["esc"])]).toEqual([to, before]);
});

test.each(NAMES)("US3: whatever is open on %s, Esc ends at the first screen", async (name) => {
  for (const keys of [["enter", "enter", "enter"], ["/", "s", "enter"], ["up", "g"], ["f"], ["?"], ["w", "d"]]) {
    const { memory } = await start();
    memory.dashboard.dispatch({ kind: "pressed", press: "2" });
    await memory.press(...command(name), ...keys, "esc", "esc", "esc", "esc", "esc");
    expect(memory.dashboard.model).toMatchObject({ screen: "cluster", layer: { kind: "none" } });
  }
});

test("each tab shows a key of its own, which no screen binds", async () => {
  const { memory } = await start();
  expect(new Set(TAB_KEYS).size).toBe(NAMES.length);
  const bound = SCREENS.flatMap(({ bindings }) => bindings.flatMap(({ keys }) => keys));
  expect(bound.filter((key) => TAB_KEYS.includes(key))).toEqual([]);
  expect(memory.lines.slice(1, 3).join(" ")).toMatch(/9 Docs +H Locks +J Queues +K Services/);
});

test("0 opens the last three tabs in turn", async () => {
  const { send } = await start();
  expect([send(["0"]), send(["0"]), send(["0"]), send(["0"])]).toEqual(["locks", "queues", "services", "locks"]);
});

test("within a query, the key of a tab is text", async () => {
  const { memory } = await start();
  await memory.press("4", "S", "H", "J", "K");
  expect(memory.text).toContain("sql> SHJK");
});

test("d, Ctrl-D, x and Delete are the same key on every screen that deletes", () => {
  const deleting = SCREENS.flatMap(({ bindings }) =>
    bindings.filter(({ keys, isWrite }) => isWrite === true && (keys.includes("d") || keys.includes("x"))),
  );
  expect(deleting).toHaveLength(9);
  for (const { keys } of deleting) expect(keys.slice(0, 4)).toEqual(["d", "ctrl-d", "x", "delete"]);
});

test("folders have counts, and charts have scales", async () => {
  const { memory } = await start();
  await memory.press("3");
  expect(memory.text).toMatch(/^a\/ \(2\) /m);
  await memory.poll();
  await memory.clock.advance(1_000);
  await memory.press("2");
  expect(memory.text).toMatch(/ 128M│[^]* 0│/);
});

test.each(NAMES)("at 80x24, %s shows every tab, and all of its help", async (name) => {
  const { memory } = await start();
  await memory.press(...command(name));
  for (const { title } of tabsOf(SCREENS)) expect(memory.lines.slice(1, 3).join()).toContain(title);
  expect(memory.lines.at(-1)).not.toContain("…");
  await memory.press("?");
  expect(memory.text).not.toContain("…");
  expect(memory.text).toMatch(/Ctrl-C +quit|Down shows more/);
  await memory.press("pagedown", "pagedown", "down");
  expect(memory.text).not.toMatch(/…|Down shows more/);
  expect(memory.text).toMatch(/Ctrl-C +quit/);
});

test("a low terminal shows the selected tab, and a long notice is not cut", async () => {
  const memory = await MemoryDashboard.start({ columns: 40, rows: 10 });
  for (const { name, title } of tabsOf(SCREENS)) {
    await memory.press(...command(name));
    expect(memory.lines[1]).toContain(title);
  }
  await memory.press(...command("nowhere"));
  expect(memory.lines.at(-1)).toMatch(/services$/);
});
