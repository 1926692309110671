/**
 * Gives each public call an unknown field, an empty list and an empty prefix, and expects that none is ignored.
 *
 * The test starts at the functions that make clients and views, and explores every handle that it gets from them.
 * `ignored-input.system.test.ts` does the same with lazy clients, and `tools/suites/entries` with the single packages.
 */
import * as kit from "@aspenjs/store-kit";
import { expect, test } from "vitest";
import { coordinate, openMemory } from "../src/index.ts";
import { Explorer } from "./handle-explorer.ts";
import { KINDS, MAY_BE_EMPTY } from "./handle-kinds.ts";
import { Any, key, options, range, type Calls } from "./right-calls.ts";

test("no call ignores an unknown field, an empty list or an empty prefix, on any handle", async () => {
  await using aspen = await openMemory({ realTime: true });
  const bystanders = [aspen, aspen.namespace("a")];
  for (const view of bystanders) await view.put("zz", "1");
  const explorer = new Explorer();

  const functions = { ...kit, coordinate, openMemory };
  const store = new Any(aspen.store);
  const rows: Calls = {
    withStreams: [[store]],
    withCodec: [[store, new Any(kit.json())]],
    createNamespace: [[store, "a"]],
    listNamespaces: [[store, { counts: true }, options]],
    scanAll: [[store, { range }, options]],
    scanPages: [[store, { range }, options]],
    openLease: [[store, options]],
    openMirror: [[store, new Any(kit.bytes()), key, options]],
    coordinate: [[store, { ttlMs: 5_000 }]],
    openMemory: [[{ realTime: true }]],
  };
  await explorer.explore(await aspen.connect(), "connect");
  await explorer.checkCalls(functions, rows, "functions", "the package");

  expect.soft([...explorer.faults]).toEqual([]);
  expect.soft([...explorer.acceptedEmpty].sort()).toEqual(Object.values(MAY_BE_EMPTY).flat().sort());
  expect.soft([...explorer.reachedKinds].sort()).toEqual(Object.keys(KINDS).sort());
  for (const view of bystanders) expect(await view.get("zz")).toBe("1");
}, 120_000);

test("an empty prefix that is written as a range deletes nothing without `all`", async () => {
  await using aspen = await openMemory();
  for (const store of [aspen.store, aspen.namespace("a")]) {
    await store.write({ kind: "set", key: "zz", value: new Uint8Array(1) });
    for (const end of ["~", "\xff", "\uffff", "\u{10FFFF}"]) {
      const deletion = { kind: "deleteRange", range: { kind: "range", start: "", end } } as const;
      const nested = { kind: "transaction", compares: [], success: [deletion], failure: [] } as const;
      for (const command of [deletion, nested]) {
        await expect(store.write(command)).rejects.toMatchObject({ code: "invalid_request" });
      }
    }
    const before = (end: string) => ({ kind: "deleteRange", range: { kind: "range", start: "", end } }) as const;
    expect(await store.write(before("m"))).toMatchObject({ deletedCount: 0 });
    expect(await store.write({ ...before("~"), all: true })).toMatchObject({ deletedCount: 1 });
  }
});
