import type { Watch } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { MemoryHost, storeWith, textBytes } from "../../../test/memory-host.ts";

async function hostWithHistory(): Promise<MemoryHost> {
  const host = new MemoryHost();
  await host.store.write({ kind: "set", key: "a", value: textBytes("one") });
  await host.store.write({ kind: "set", key: "b\n", value: new Uint8Array([255]) });
  await host.store.write({ kind: "set", key: "a", value: textBytes("two") });
  await host.store.write({ kind: "delete", key: "a" });
  return host;
}

describe("kv watch", () => {
  test("prints one line for each change", async () => {
    const run = await (await hostWithHistory()).run("kv", "watch", "a", "--from", "1", "--count", "3", "--prev");
    expect(run).toMatchObject({
      exitCode: 0,
      output: "1  put    a = one\n3  put    a = two  (was one)\n4  delete a  (was two)\n",
    });
  });

  test("an empty prefix matches every key, and a line says so", async () => {
    const run = await (await hostWithHistory()).run("kv", "watch", "--prefix", "", "--from", "1", "--count", "2");
    expect(run).toMatchObject({ exitCode: 0, errors: "an empty --prefix matches every key\n" });
    expect(run.output).toContain("put    b");
  });

  test("a key that looks like a prefix is watched as a key, and a line says so", async () => {
    const host = new MemoryHost();
    await host.store.write({ kind: "set", key: "a/", value: textBytes("1") });
    const run = await host.run("kv", "watch", "a/", "--from", "1", "--count", "1");
    expect(run).toMatchObject({ exitCode: 0, output: "1  put    a/ = 1\n" });
    expect(run.errors).toContain("--prefix also watches the keys below it");
  });

  test("binary values and control characters are escaped", async () => {
    const run = await (await hostWithHistory()).run("kv", "watch", "--prefix", "b", "--from", "1", "--count", "1");
    expect(run.output).toBe("2  put    b\\n = (binary, 1 bytes)\n");
  });

  test("prints JSON lines and raw values", async () => {
    const args = ["kv", "watch", "--all", "--from", "3", "--count", "2"];
    const { output } = await (await hostWithHistory()).run(...args, "-o", "jsonl");
    const put = { kind: "put", key: "a", value: "two", createRevision: 1, modRevision: 3, version: 2 };
    expect(
      output
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line) as unknown),
    ).toEqual([
      { revision: 3, changes: [put] },
      { revision: 4, changes: [{ kind: "delete", key: "a" }] },
    ]);
    expect((await (await hostWithHistory()).run(...args, "-o", "raw")).output).toBe("a\ttwo\na\n");
  });

  test.each([
    [["kv", "watch"], "specify a key"],
    [["kv", "watch", "a", "--all"], "specify either a key or a range"],
    [["kv", "watch", "--start", "a", "--end", ""], "no key is before an empty --end"],
    [["kv", "watch", "a", "--from", "0"], "--from"],
    [["kv", "watch", "a", "--count", "x"], "--count"],
    [["kv", "watch", "a", "--progress", "5"], "not a duration"],
  ])("%j is a usage error", async (args, message) => {
    const { exitCode, errors } = await new MemoryHost().run(...args);
    expect(exitCode).toBe(2);
    expect(errors).toContain(message);
  });

  test("an error of the watch is reported", async () => {
    const lagged = new AspenError("lagged", "too far behind", { details: { lastRevision: 7 } });
    const watch: Watch = {
      fromRevision: 1,
      close: async () => {},
      [Symbol.asyncDispose]: async () => {},
      [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(lagged) }),
    };
    const host = new MemoryHost({ wrapStore: (store) => storeWith(store, { watch: async () => watch }) });
    const run = await host.run("kv", "watch", "a");
    expect(run.exitCode).not.toBe(0);
    expect(run.errors).toContain("lagged: too far behind");
  });
});
