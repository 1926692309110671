import { limits as apiLimits, type KeyValueStore } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { MemoryHost, storeWith, textBytes } from "../../../test/memory-host.ts";

async function hostWith(...keys: string[]): Promise<MemoryHost> {
  const host = new MemoryHost();
  for (const key of keys) await host.store.write({ kind: "set", key, value: textBytes(`of ${key}`) });
  return host;
}

async function fill(store: KeyValueStore, count: number): Promise<void> {
  for (let start = 0; start < count; start += 1_000) {
    const length = Math.min(1_000, count - start);
    const pairs = Array.from({ length }, (_, position) => ({
      key: `k/${100_000 + start + position}`,
      value: textBytes("v"),
    }));
    await store.write({ kind: "setMulti", pairs });
  }
}

const keysOf = async (host: MemoryHost) => (await host.run("kv", "scan", "--keys-only", "--all", "-o", "raw")).output;

describe("kv del of a range", () => {
  test("deletes a prefix, a range, or all keys at one revision", async () => {
    const names = ["a/1", "a/2", "b", "c", "d"];
    const keysAfter = async (...words: string[]) => {
      const host = await hostWith(...names);
      const run = await host.run("kv", "del", ...words);
      expect(run).toMatchObject({ exitCode: 0, output: expect.stringMatching(/^\d deleted; revision 6\n$/) });
      return (await keysOf(host)).split("\n").filter(Boolean);
    };
    expect(await keysAfter("--prefix", "a/")).toEqual(["b", "c", "d"]);
    expect(await keysAfter("--start", "c")).toEqual(["a/1", "a/2", "b"]);
    expect(await keysAfter("--end", "b")).toEqual(["b", "c", "d"]);
    expect(await keysAfter("--start", "a/2", "--end", "c")).toEqual(["a/1", "c", "d"]);
    expect(await keysAfter("--all")).toEqual([]);
  });

  test("an empty range succeeds", async () => {
    const run = await (await hostWith("a")).run("kv", "del", "--prefix", "x", "-o", "json");
    expect(run.exitCode).toBe(0);
    expect(JSON.parse(run.output)).toEqual({ deletedCount: 0, revision: 1 });
  });

  test("--prev prints the deleted entries", async () => {
    const host = await hostWith("a", "b", "c");
    const { output } = await host.run("kv", "del", "--end", "c", "--prev", "-o", "json");
    expect(JSON.parse(output)).toMatchObject({
      deletedCount: 2,
      previous: [{ key: "a" }, { key: "b", value: "of b" }],
    });
    expect((await host.run("kv", "del", "--prefix", "c", "--prev")).output).toBe(
      "1 deleted; revision 5\nKEY  VERSION  MODIFIED  VALUE\nc          1         3  of c\n",
    );
  });

  test("an empty prefix is rejected", async () => {
    const host = await hostWith("a");
    const run = await host.run("kv", "del", "--prefix", "");
    expect(run.exitCode).toBe(2);
    expect(run.errors).toContain("an empty --prefix or --start matches every key; use --all to delete all keys");
    for (const range of [
      ["--start", "", "--end", "z"],
      ["--start", "a", "--end", ""],
    ]) {
      expect(await host.run("kv", "del", ...range)).toMatchObject({ exitCode: 2, output: "" });
    }
    expect(await keysOf(host)).toBe("a\n");
  });

  test("a range with too many keys is rejected, and the error names --in-parts", async () => {
    const host = new MemoryHost();
    await fill(host.store, apiLimits.changedKeysMax + 1);
    const run = await host.run("kv", "del", "--prefix", "k/");
    expect(run).toMatchObject({ exitCode: 1, output: "" });
    expect(run.errors).toMatch(
      /^aspen: batch_too_large: nothing was deleted: the range has more than 10,000 keys; --in-parts deletes them part by part\n/,
    );
    expect((await host.run("kv", "del", "--all", "--prev")).errors).toContain(
      "or --prev would print more than 4.0 MiB",
    );
    expect((await host.run("kv", "scan", "--count", "-o", "raw")).output).toBe("10001\n");
  });
});

describe("kv del --in-parts", () => {
  test("deletes a range of any size, and no other keys", async () => {
    const host = await hostWith("a", "k", "l");
    await fill(host.store, 10_500);
    const run = await host.run("kv", "del", "--prefix", "k/", "--in-parts");
    expect(run).toMatchObject({ exitCode: 0, output: "10500 deleted in 11 parts; revision 25\n" });
    expect(await keysOf(host)).toBe("a\nk\nl\n");
  });

  test("prints the number of parts", async () => {
    const host = await hostWith("a", "b");
    expect(JSON.parse((await host.run("kv", "del", "--start", "b", "--in-parts", "-o", "json")).output)).toEqual({
      deletedCount: 1,
      parts: 1,
      revision: 3,
    });
    expect((await host.run("kv", "del", "--all", "--in-parts", "-o", "raw")).output).toBe("1\n");
    expect((await host.run("kv", "del", "--all", "--in-parts")).output).toBe("0 deleted in 0 parts; revision 4\n");
  });

  test("IX2: ends while other clients write to the range", async () => {
    const { store } = new MemoryHost();
    await fill(store, 2_500);
    let rounds = 0;
    const busy = storeWith(store, {
      scan: async (request) => {
        const page = await store.scan(request);
        if (request.reverse === true) return page;
        await store.write({ kind: "set", key: `k/0 ${rounds++}`, value: textBytes("") });
        return page;
      },
    });
    const run = await new MemoryHost({ store: busy }).run("kv", "del", "--prefix", "k/", "--in-parts", "-o", "raw");
    expect(run).toMatchObject({ exitCode: 0, output: "2500\n" });
    expect(rounds).toBe(3);
  });

  test("Ctrl-C ends it after the current part, and running it again deletes the rest", async () => {
    const { store } = new MemoryHost();
    await fill(store, 2_500);
    let isFirst = true;
    const host: MemoryHost = new MemoryHost({
      store: storeWith(store, {
        write: (command) => {
          if (isFirst) host.interrupt();
          isFirst = false;
          return store.write(command);
        },
      }),
    });
    const run = await host.run("kv", "del", "--prefix", "k/", "--in-parts");
    expect(run).toMatchObject({
      exitCode: 1,
      output: "1000 deleted in 1 part; revision 4\n",
      errors: "aspen: interrupted: the rest of the range was not deleted\n",
    });
    expect((await host.run("kv", "del", "--prefix", "k/", "--in-parts", "-o", "raw")).output).toBe("1500\n");
  });

  test("an error is printed with the number of deleted keys", async () => {
    const { store } = new MemoryHost();
    await fill(store, 2_500);
    let calls = 0;
    const failing = storeWith(store, {
      write: async (command) => {
        calls += 1;
        if (calls === 3) throw new AspenError("unavailable", "no quorum");
        return store.write(command);
      },
    });
    const run = await new MemoryHost({ store: failing }).run("kv", "del", "--prefix", "k/", "--in-parts");
    expect(run).toMatchObject({ exitCode: 4, output: "" });
    expect(run.errors).toBe(
      "2000 keys were deleted; run the same command again to continue\n" +
        "aspen: unavailable: no quorum\n  the ticket is from ASPEN_TICKET\n",
    );
  });
});
