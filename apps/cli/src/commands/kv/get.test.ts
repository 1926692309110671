import { expect, test } from "vitest";
import { MemoryHost, textBytes } from "../../../test/memory-host.ts";

test("a line of jsonl is an entry, for one key as for several", async () => {
  const host = new MemoryHost();
  await host.store.write({ kind: "set", key: "a", value: textBytes("1") });
  const one = await host.run("kv", "get", "a", "-o", "jsonl");
  expect(JSON.parse(one.output)).toEqual({ key: "a", value: "1", createRevision: 1, modRevision: 1, version: 1 });
  expect((await host.run("kv", "get", "a", "missing", "-o", "jsonl")).output).toBe(one.output);
  expect((await host.run("kv", "get", "--prefix", "a", "-o", "jsonl")).output).toBe(one.output);
});
