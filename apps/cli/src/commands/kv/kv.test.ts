import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { MemoryHost, storeWith, textBytes } from "../../../test/memory-host.ts";

const BINARY = Uint8Array.of(0xff, 0x00, 0x0a, 0x80);

async function hostWith(pairs: Readonly<Record<string, string | Uint8Array>>): Promise<MemoryHost> {
  const host = new MemoryHost();
  for (const [key, value] of Object.entries(pairs)) {
    await host.store.write({ kind: "set", key, value: typeof value === "string" ? textBytes(value) : value });
  }
  return host;
}

describe("kv get", () => {
  test("prints the entry in every format", async () => {
    const host = await hostWith({ greeting: "hello" });
    expect((await host.run("kv", "get", "greeting")).output).toBe(
      "KEY       VERSION  MODIFIED  VALUE\ngreeting        1         1  hello\n",
    );
    const { output } = await host.run("kv", "get", "greeting", "-o", "json");
    expect(JSON.parse(output)).toEqual({
      entry: { key: "greeting", value: "hello", createRevision: 1, modRevision: 1, version: 1 },
      consistency: "linearizable",
      appliedIndex: 1,
      revision: 1,
    });
    expect((await host.run("kv", "get", "greeting", "-o", "raw")).output).toBe("hello");
    expect(host.closedClients).toBe(3);
  });

  test("prints several keys in the order of the arguments", async () => {
    const host = await hostWith({ a: "1", b: "2", c: BINARY });
    expect((await host.run("kv", "get", "b", "a")).output).toBe(
      "KEY  VERSION  MODIFIED  VALUE\nb          1         2  2\na          1         1  1\n",
    );
    expect((await host.run("kv", "get", "c", "a", "-o", "raw")).outputBytes).toEqual(
      Buffer.concat([textBytes("c\t"), BINARY, textBytes("\na\t1\n")]),
    );
    const { output } = await host.run("kv", "get", "b", "a", "-o", "json", "--consistency", "stale");
    expect(JSON.parse(output)).toMatchObject({ entries: [{ key: "b" }, { key: "a" }], missing: [], revision: 3 });
  });

  test("prints the keys that exist, reports the others, and exits with 3", async () => {
    const host = await hostWith({ a: "1" });
    const errors = 'aspen: not_found: key "x" not found\naspen: not_found: key "y" not found\n';
    const raw = await host.run("kv", "get", "x", "a", "y", "-o", "raw");
    expect(raw).toMatchObject({ exitCode: 3, output: "a\t1\n", errors });
    const json = await host.run("kv", "get", "x", "a", "y", "-o", "json");
    expect(json).toMatchObject({ exitCode: 3, errors });
    expect(JSON.parse(json.output)).toMatchObject({ entries: [{ key: "a" }], missing: ["x", "y"] });
    const lines = await host.run("kv", "get", "x", "a", "y", "-o", "jsonl");
    expect(JSON.parse(lines.output)).toMatchObject({ key: "a", value: "1" });
    expect(await host.run("kv", "get", "x", "y")).toMatchObject({ exitCode: 3, output: "", errors });
  });

  test("a binary value is unchanged in raw format and base64 in JSON", async () => {
    const host = await hostWith({ photo: BINARY });
    expect((await host.run("kv", "get", "photo", "-o", "raw")).outputBytes).toEqual(Buffer.from(BINARY));
    expect((await host.run("kv", "get", "photo", "-o", "jsonl")).output).toContain('"valueBase64":"/wAKgA=="');
    expect((await host.run("kv", "get", "photo")).output).toContain("(binary, 4 bytes)");
  });

  test("control characters in keys and values are escaped in tables", async () => {
    const host = await hostWith({ "a\u001b[2J": "\u001b]0;title\u0007" });
    const { output } = await host.run("kv", "scan");
    expect(output).not.toContain("\u001b");
    expect(output).toContain("a\\u001b[2J");
  });

  test("exits with 3 when the key does not exist", async () => {
    const run = await new MemoryHost().run("kv", "get", "nothing");
    expect(run).toMatchObject({ exitCode: 3, output: "", errors: 'aspen: not_found: key "nothing" not found\n' });
  });

  test("global options may stand before or after the command", async () => {
    const requests: unknown[] = [];
    const { store } = new MemoryHost();
    const recording = storeWith(store, {
      getMulti: (request) => {
        requests.push(request);
        return store.getMulti(request);
      },
    });
    const host = new MemoryHost({ store: recording });
    await host.run("--deadline", "3s", "kv", "get", "a", "--consistency", "stale", "--endpoint", "127.0.0.1:7601");
    expect(requests).toMatchObject([{ keys: ["a"], consistency: "stale" }]);
    expect(host.connections).toEqual([{ ticket: "a ticket", endpoint: "/ip4/127.0.0.1/tcp/7601", deadlineMs: 3_000 }]);
  });
});

describe("--fallback local", () => {
  const stale = { consistency: "stale", appliedIndex: 7, revision: 5 } as const;
  const hint = "aspen: stale: no leader answered in time; showing the data of one node at revision 5\n";

  test("is sent only if it is given", async () => {
    const requests: unknown[] = [];
    const { store } = new MemoryHost();
    const recording = storeWith(store, {
      getMulti: (request) => {
        requests.push(request);
        return store.getMulti(request);
      },
      scan: (request) => {
        requests.push(request.fallback);
        return store.scan(request);
      },
    });
    const host = new MemoryHost({ store: recording });
    const run = await host.run("kv", "get", "a", "b", "--fallback", "local");
    expect(run.errors).not.toContain("stale");
    await host.run("kv", "get", "a", "b");
    await host.run("kv", "scan", "--fallback", "local");
    await host.run("kv", "scan", "--count", "--fallback", "local");
    await host.run("kv", "scan");
    expect(requests).toEqual([
      { keys: ["a", "b"], consistency: "linearizable", omitLargeValues: true, fallback: "local" },
      { keys: ["a", "b"], consistency: "linearizable", omitLargeValues: true },
      "local",
      "local",
      undefined,
    ]);
    expect(await host.run("kv", "get", "a", "--fallback", "remote")).toMatchObject({ exitCode: 2 });
  });

  test("prints a hint if the result is stale, and marks the result", async () => {
    const { store } = await hostWith({ a: "1", b: "2" });
    const falling = storeWith(store, {
      get: async (request) => ({ ...(await store.get(request)), ...stale }),
      getMulti: async (request) => ({ ...(await store.getMulti(request)), ...stale }),
      scan: async (request) => ({ ...(await store.scan(request)), ...stale }),
    });
    const host = new MemoryHost({ store: falling });
    for (const command of [["get", "a"], ["get", "a", "b"], ["scan"], ["scan", "--count"]]) {
      const run = await host.run("kv", ...command, "--fallback", "local", "-o", "json");
      expect(JSON.parse(run.output)).toMatchObject(stale);
      expect(run.errors).toContain(hint);
      expect((await host.run("kv", ...command, "--fallback", "local")).errors).toContain(hint);
    }
    // Stale data was requested, so there is no hint.
    expect((await host.run("kv", "get", "a", "--consistency", "stale")).errors).toBe("");
  });

  test("a scan is stale if one of its pages is", async () => {
    const keys = Array.from({ length: 2_500 }, (_, item) => `key ${String(item).padStart(4, "0")}`);
    const { store } = await hostWith({});
    for (const part of [keys.slice(0, 1_000), keys.slice(1_000, 2_000), keys.slice(2_000)]) {
      await store.write({ kind: "setMulti", pairs: part.map((key) => ({ key, value: textBytes("v") })) });
    }
    let pages = 0;
    const falling = storeWith(store, {
      scan: async (request) => {
        pages += 1;
        return pages === 2 ? { ...(await store.scan(request)), ...stale } : store.scan(request);
      },
    });
    const run = await new MemoryHost({ store: falling }).run(
      "kv",
      "scan",
      "--all",
      "--fallback",
      "local",
      "-o",
      "json",
    );
    expect(JSON.parse(run.output)).toMatchObject({ count: 2_500, ...stale });
    expect([pages, run.errors]).toEqual([3, hint]);
  });
});

describe("kv put", () => {
  test("takes the value from the arguments, or from standard input byte for byte", async () => {
    const host = new MemoryHost({ input: [BINARY.subarray(0, 2), BINARY.subarray(2)] });
    expect(await host.run("kv", "put", "a", "1")).toMatchObject({ exitCode: 0, output: "revision 1\n" });
    await host.run("kv", "put", "b", "-");
    await host.run("kv", "put", "c");
    expect((await host.store.get({ key: "a" })).entry?.value).toEqual(textBytes("1"));
    for (const key of ["b", "c"]) expect((await host.store.get({ key })).entry?.value).toEqual(BINARY);
  });

  test("--prev prints the previous entry", async () => {
    const host = await hostWith({ a: "old" });
    expect((await host.run("kv", "put", "a", "new", "--prev", "-o", "raw")).output).toBe("old");
    const { output } = await host.run("kv", "put", "b", "new", "--prev", "-o", "json");
    expect(JSON.parse(output)).toEqual({ revision: 3, previous: null });
  });

  test("a key ends with its --ttl or --lease, and stays if it is put again without either", async () => {
    const host = new MemoryHost();
    await host.run("lease", "grant", "1m", "--id", "12");
    await host.run("kv", "put", "a", "1", "--ttl", "30s");
    await host.run("kv", "put", "b", "2", "--lease", "12");
    await host.run("kv", "put", "c", "3", "--lease", "12");
    await host.run("kv", "put", "c", "3");
    const remainingKeys = async () => (await host.run("kv", "scan", "--keys-only", "-o", "raw")).output;
    expect(await remainingKeys()).toBe("a\nb\nc\n");
    host.nowMs = 30_000;
    expect(await remainingKeys()).toBe("b\nc\n");
    host.nowMs = 60_000;
    expect(await remainingKeys()).toBe("c\n");
  });

  test("exits with 3 when the lease does not exist", async () => {
    const run = await new MemoryHost().run("kv", "put", "a", "1", "--lease", "12");
    expect(run).toMatchObject({ exitCode: 3, errors: expect.stringMatching(/^aspen: not_found: /) });
  });

  test("the table has a column for leases if an entry is bound to one", async () => {
    const host = new MemoryHost();
    await host.run("lease", "grant", "1m", "--id", "12");
    await host.run("kv", "put", "a", "1", "--lease", "12");
    await host.run("kv", "put", "b", "2");
    expect((await host.run("kv", "get", "a", "b")).output).toBe(
      "KEY  VERSION  MODIFIED  LEASE  VALUE\na          1         1     12  1\nb          1         2      -  2\n",
    );
    const { output } = await host.run("kv", "get", "a", "-o", "json");
    expect(JSON.parse(output)).toMatchObject({ entry: { key: "a", leaseId: "12" } });
    expect((await host.run("kv", "get", "b")).output).not.toContain("LEASE");
  });

  test("get and scan show the time that a key has left, and a previous entry its whole time", async () => {
    const host = new MemoryHost();
    await host.run("kv", "put", "a", "1", "--ttl", "30s");
    await host.run("kv", "put", "b", "2");
    host.nowMs = 10_000;
    const expiry = { ttlMs: 30_000, deadlineMs: 30_000, remainingMs: 20_000 };
    for (const command of [["get", "a", "b"], ["scan"]]) {
      expect((await host.run("kv", ...command)).output.split("\n")).toEqual([
        "KEY  VERSION  MODIFIED           TTL  VALUE",
        "a          1         1  20 s of 30 s  1",
        "b          1         2             -  2",
        "",
      ]);
      const { entries } = JSON.parse((await host.run("kv", ...command, "-o", "json")).output);
      expect(entries.map((entry) => entry.expiry)).toEqual([expiry, undefined]);
    }
    expect(JSON.parse((await host.run("kv", "get", "a", "-o", "json")).output).entry.expiry).toEqual(expiry);
    const { previous } = JSON.parse((await host.run("kv", "put", "a", "3", "--prev", "-o", "json")).output);
    expect(previous.expiry).toEqual({ ttlMs: 30_000, deadlineMs: 30_000 });
  });

  test("arguments that start with a dash follow --", async () => {
    const host = new MemoryHost();
    expect(await host.run("kv", "put", "--", "-k", "-v")).toMatchObject({ exitCode: 0 });
    expect((await host.store.get({ key: "-k" })).entry?.value).toEqual(textBytes("-v"));
  });

  test("a text that begins with @ is stored as it is, even if a file has this name", async () => {
    const directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
    try {
      await writeFile(join(directory, "alice"), "the file");
      const host = new MemoryHost({ workingDirectory: directory });
      expect((await host.run("kv", "put", "b", "@bob")).errors).toBe("");
      expect((await host.run("kv", "put", "a", "@alice")).errors).toContain("aspen kv put a --file alice\n");
      expect((await host.run("kv", "get", "a", "-o", "raw")).output).toBe("@alice");
      await host.run("kv", "put", "a", "--file", "alice");
      expect((await host.run("kv", "get", "a", "-o", "raw")).output).toBe("the file");
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test("rejects a value and a file, a missing file, and a directory", async () => {
    const host = new MemoryHost({ workingDirectory: tmpdir() });
    for (const words of [
      ["text", "--file", "x"],
      ["--file", "missing"],
      ["--file", "."],
      // Its files are not listed first: that would take minutes.
      ["--file", "/"],
      ["--file", ""],
    ]) {
      expect(await host.run("kv", "put", "a", ...words)).toMatchObject({ exitCode: 2 });
    }
    expect(host.connections).toEqual([]);
  });
});

describe("a large value", () => {
  const pieces = Array.from({ length: 25 }, (_, position) => new Uint8Array(100_000).fill(position));
  const value = Buffer.concat(pieces);

  test("is stored from standard input, and printed or written byte for byte", async () => {
    const directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
    try {
      const host = new MemoryHost({ input: pieces, workingDirectory: directory });
      expect(await host.run("kv", "put", "film")).toMatchObject({ exitCode: 0, output: "revision 1\n", errors: "" });
      expect((await host.run("kv", "get", "film", "-o", "raw")).outputBytes.equals(value)).toBe(true);
      expect((await host.run("kv", "get", "film", "--file", "copy")).output).toBe("copy has 2.4 MiB\n");
      expect((await readFile(join(directory, "copy"))).equals(value)).toBe(true);
      expect((await host.run("kv", "put", "again", "--file", "copy")).exitCode).toBe(0);
      expect((await host.run("kv", "get", "again", "-o", "raw")).outputBytes.equals(value)).toBe(true);
      expect(await host.run("kv", "get", "film", "other", "--file", "copy")).toMatchObject({ exitCode: 2 });
      expect(await host.run("kv", "get", "other", "--file", "copy")).toMatchObject({ exitCode: 3 });
      expect(await host.run("kv", "put", "film", "--prev")).toMatchObject({ exitCode: 2 });
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test("appears as its size and hash elsewhere", async () => {
    const host = new MemoryHost({ input: pieces });
    await host.run("kv", "put", "film");
    for (const words of [["get", "film"], ["get", "film", "film"], ["scan"]]) {
      expect((await host.run("kv", ...words)).output).toMatch(/^film .* \(2\.4 MiB, BLAKE3 [0-9a-f]{12}…\)$/m);
    }
    const { output } = await host.run("kv", "scan", "-o", "jsonl");
    expect(JSON.parse(output)).toMatchObject({ key: "film", blob: { byteLength: value.byteLength } });
    expect(output).not.toContain('"value"');
  });

  test("appears whole in the lines of -o raw", async () => {
    const large = "x".repeat(2_500_000);
    const host = new MemoryHost({ input: [new TextEncoder().encode(large)] });
    await host.run("kv", "put", "film");
    await host.run("kv", "put", "other", "1");
    for (const words of [["scan"], ["get", "film", "other"]]) {
      const { output } = await host.run("kv", ...words, "-o", "raw");
      expect(output.includes(`\t${large}\n`), words[0]).toBe(true);
    }
  });

  test("is restored from an export", async () => {
    const host = new MemoryHost({ input: pieces });
    await host.run("kv", "put", "a", "1");
    await host.run("kv", "put", "film");
    await host.run("kv", "put", "z", "2");
    const exported = await host.run("kv", "export");
    expect(exported.errors).toBe("3 keys exported\n");
    const copy = new MemoryHost({ input: [exported.outputBytes] });
    expect((await copy.run("kv", "import", "-")).output).toMatch(/^3 keys written/);
    expect((await copy.run("kv", "get", "film", "-o", "raw")).outputBytes.equals(value)).toBe(true);
    expect((await copy.run("kv", "export")).output === exported.output).toBe(true);
    const lines = exported.output.split("\n").slice(1, -2);
    for (const broken of [lines.toSpliced(2, 1), lines.slice(0, 3), lines.toSpliced(1, 1)]) {
      const other = new MemoryHost({ input: [textBytes(broken.join("\n"))] });
      const run = await other.run("kv", "import", "-");
      expect(run).toMatchObject({ exitCode: 1 });
      expect(run.errors).toMatch(/^aspen: invalid_request: standard input:[23]: .* missing\n$/);
      expect((await other.run("kv", "scan", "--keys-only", "-o", "raw")).output).toBe("a\n");
    }
  });
});

describe("kv del", () => {
  test("counts the keys that existed", async () => {
    const host = await hostWith({ a: "1", b: "2" });
    expect((await host.run("kv", "del", "a", "x", "-o", "raw")).output).toBe("1\n");
    expect(await host.run("kv", "del", "a")).toMatchObject({ exitCode: 0, output: "0 deleted; revision 3\n" });
    const { output } = await host.run("kv", "del", "b", "--prev", "-o", "json");
    expect(JSON.parse(output)).toMatchObject({ deletedCount: 1, previous: [{ key: "b", value: "2" }] });
  });
});

describe("kv scan", () => {
  const letters = { "a/1": "x", "a/2": "y", b: "z" };

  test("supports a prefix, a range, reverse order, keys only and a count", async () => {
    const host = await hostWith(letters);
    const raw = async (...words: string[]) => (await host.run("kv", "scan", ...words, "-o", "raw")).output;
    expect(await raw("a/")).toBe("a/1\tx\na/2\ty\n");
    expect(await raw("--start", "a/2", "--keys-only")).toBe("a/2\nb\n");
    expect(await raw("--end", "b", "--keys-only", "--reverse")).toBe("a/2\na/1\n");
    expect(await raw("a/", "--count")).toBe("2\n");
    expect((await host.run("kv", "scan", "a/", "--start", "a")).exitCode).toBe(2);
  });

  test("reads as many pages as needed, and reports if there are more keys", async () => {
    const host = new MemoryHost();
    for (let start = 0; start < 2_500; start += 500) {
      const pairs = Array.from({ length: 500 }, (_, position) => ({
        key: String(10_000 + start + position),
        value: textBytes(""),
      }));
      await host.store.write({ kind: "setMulti", pairs });
    }
    const keysOf = async (...words: string[]) => {
      const { output } = await host.run("kv", "scan", "--keys-only", "-o", "raw", ...words);
      return output.trimEnd().split("\n");
    };
    expect(await keysOf()).toHaveLength(1_000);
    expect(await keysOf("--limit", "2100")).toHaveLength(2_100);
    const all = await keysOf("--all");
    expect(all).toEqual(Array.from({ length: 2_500 }, (_, position) => String(10_000 + position)));
    expect((await host.run("kv", "scan", "--keys-only")).errors).toContain("1000 keys; there are more");
  });

  test("JSON is one document for any number of pages", async () => {
    const host = await hostWith(letters);
    const { output } = await host.run("kv", "scan", "-o", "json", "--limit", "2");
    expect(JSON.parse(output)).toMatchObject({
      count: 2,
      isTruncated: true,
      entries: [{ key: "a/1" }, { key: "a/2" }],
    });
    const nothing = await host.run("kv", "scan", "none", "-o", "json");
    expect(JSON.parse(nothing.output)).toMatchObject({ entries: [], count: 0, isTruncated: false });
  });

  test("a column for lifetimes appears with the first page that needs it", async () => {
    const host = new MemoryHost();
    const pairs = Array.from({ length: 2_100 }, (_, position) => ({
      key: String(10_000 + position),
      value: textBytes(""),
    }));
    await host.store.write({ kind: "setMulti", pairs: pairs.slice(0, 1_000) });
    await host.store.write({ kind: "setMulti", pairs: pairs.slice(1_000, 2_000) });
    await host.store.write({ kind: "setMulti", pairs: pairs.slice(2_000) });
    await host.store.write({ kind: "set", key: "11200", value: textBytes(""), ttlMs: 1_000 });
    const { output } = await host.run("kv", "scan", "--all", "--keys-only");
    const lines = output.split("\n");
    expect(lines[0]).toBe("KEY    VERSION  MODIFIED");
    expect(lines.findIndex((line) => /^KEY +VERSION +MODIFIED +TTL$/.test(line))).toBe(1_001);
    expect(lines[2_050]).toMatch(/^12048 .* -$/);
    expect(lines.filter((line) => line.startsWith("KEY"))).toHaveLength(2);
  });

  test("jsonl has one entry on each line", async () => {
    const host = await hostWith(letters);
    const { output } = await host.run("kv", "scan", "-o", "jsonl");
    const keys = output
      .trimEnd()
      .split("\n")
      .map((line) => (JSON.parse(line) as { readonly key: string }).key);
    expect(keys).toEqual(["a/1", "a/2", "b"]);
  });
});

describe("kv cas", () => {
  test("sets the value if the key is as expected", async () => {
    const host = new MemoryHost();
    expect((await host.run("kv", "cas", "a", "--expect-absent", "--value", "1")).exitCode).toBe(0);
    expect((await host.run("kv", "cas", "a", "--expect", "1", "--value", "2")).exitCode).toBe(0);
    expect((await host.run("kv", "cas", "a", "--expect-revision", "2", "--value", "3")).exitCode).toBe(0);
    expect((await host.store.get({ key: "a" })).entry?.value).toEqual(textBytes("3"));
  });

  test("otherwise exits with 3 and prints the actual entry", async () => {
    const host = await hostWith({ a: "1" });
    const run = await host.run("kv", "cas", "a", "--expect-absent", "--value", "2", "-o", "json");
    expect(run.exitCode).toBe(3);
    expect(run.errors).toBe('aspen: conflict: key "a" exists, last modified at revision 1\n');
    expect(JSON.parse(run.output)).toMatchObject({ outcome: "conflict", actual: { key: "a", value: "1" } });
    const absent = await host.run("kv", "cas", "b", "--expect", "1", "--value", "2", "-o", "json");
    expect(absent).toMatchObject({ exitCode: 3, errors: 'aspen: conflict: key "b" does not exist\n' });
    expect(JSON.parse(absent.output)).toMatchObject({ actual: null });
  });

  test("gives the key a lifetime, which cas and put can keep", async () => {
    const host = new MemoryHost();
    await host.run("kv", "cas", "a", "--expect-absent", "--value", "1", "--ttl", "30s");
    const expiry = (await host.store.get({ key: "a" })).entry?.expiry;
    expect(expiry?.ttlMs).toBe(30_000);
    host.nowMs = 1_000;
    await host.run("kv", "cas", "a", "--expect", "1", "--value", "2", "--keep-lifetime");
    await host.run("kv", "put", "a", "3", "--keep-lifetime");
    expect((await host.store.get({ key: "a" })).entry).toMatchObject({ version: 3, expiry });
    expect((await host.run("kv", "put", "a", "4", "--keep-lifetime", "--ttl", "1s")).exitCode).toBe(2);
  });

  test("requires exactly one expectation", async () => {
    const host = new MemoryHost();
    expect((await host.run("kv", "cas", "a", "--value", "1")).exitCode).toBe(2);
    expect((await host.run("kv", "cas", "a", "--value", "1", "--expect", "1", "--expect-absent")).exitCode).toBe(2);
    expect((await host.run("kv", "cas", "a", "--expect-absent")).exitCode).toBe(2);
    expect(host.connections).toEqual([]);
  });
});
