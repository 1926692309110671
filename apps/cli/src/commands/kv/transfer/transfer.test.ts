import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AspenClient } from "@aspenjs/client";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { exportText } from "../../../../test/export-text.ts";
import { failingStore, MemoryHost, textBytes } from "../../../../test/memory-host.ts";

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

const FILE = '{"key":"a","value":"1"}\n{"key":"b","valueBase64":"/w=="}\n{"key":"c","value":"ü"}\n';

describe("kv import", () => {
  test("imports a file, whose export is identical", async () => {
    await writeFile(join(directory, "in.jsonl"), FILE);
    const host = new MemoryHost({ workingDirectory: directory });
    const run = await host.run("kv", "import", "in.jsonl");
    expect(run).toMatchObject({ exitCode: 0, errors: "" });
    expect(run.output).toMatch(/^3 keys written in .*\/s\n$/);
    expect((await host.run("kv", "export")).output).toBe(exportText(FILE));
  });

  test("reads standard input", async () => {
    const bytes = textBytes(FILE);
    const host = new MemoryHost({ input: [bytes.subarray(0, 30), bytes.subarray(30)] });
    const run = await host.run("kv", "import", "-", "-o", "json");
    expect(JSON.parse(run.output)).toMatchObject({ outcome: "complete", pairsWritten: 3, writtenThrough: 3 });
  });

  test("an invalid line ends the import, and the lines before it are written", async () => {
    await writeFile(join(directory, "in.jsonl"), '{"key":"a","value":"1"}\n{"key":"b"}\n{"key":"c","value":"3"}\n');
    const host = new MemoryHost({ workingDirectory: directory });
    const run = await host.run("kv", "import", "in.jsonl");
    expect(run.exitCode).toBe(1);
    expect(run.errors).toBe('aspen: invalid_request: in.jsonl:2: a line must have either "value" or "valueBase64"\n');
    expect((await host.run("kv", "scan", "--keys-only", "-o", "raw")).output).toBe("a\n");
  });

  test("an error is printed with the last written line", async () => {
    await writeFile(join(directory, "in.jsonl"), FILE);
    const store = failingStore(new AspenError("unavailable", "no quorum"));
    const run = await new MemoryHost({ workingDirectory: directory, store }).run("kv", "import", "in.jsonl");
    expect(run.exitCode).toBe(4);
    expect(run.errors).toContain("aspen: unavailable: no quorum\n");
    expect(run.errors).toContain("in.jsonl is written up to line 0");
  });

  test("Ctrl-C ends the import, and prints the last written line", async () => {
    const host: MemoryHost = new MemoryHost({
      workingDirectory: directory,
      connect: async () => {
        // Interrupt before the first line is read.
        host.interrupt();
        return host.client();
      },
    });
    await writeFile(join(directory, "in.jsonl"), FILE);
    const run = await host.run("kv", "import", "in.jsonl");
    expect(run.exitCode).toBe(1);
    expect(run.errors).toBe("aspen: interrupted: in.jsonl is written up to line 0\n");
    expect((await host.run("kv", "scan", "--count", "-o", "raw")).output).toBe("0\n");
  });

  test("a missing file and a batch beyond the limit are usage errors", async () => {
    const host = new MemoryHost({ workingDirectory: directory });
    expect(await host.run("kv", "import", "missing.jsonl")).toMatchObject({ exitCode: 2 });
    expect(await host.run("kv", "import", "-", "--batch", "1001")).toMatchObject({ exitCode: 2 });
    expect(host.connections).toEqual([]);
  });
});

describe("kv export", () => {
  test("writes a prefix to a file", async () => {
    const host = new MemoryHost({ workingDirectory: directory });
    await host.store.write({ kind: "set", key: "a/1", value: textBytes("x") });
    await host.store.write({ kind: "set", key: "b", value: textBytes("y") });
    const run = await host.run("kv", "export", "a/", "out.jsonl");
    expect(run).toMatchObject({ exitCode: 0, output: "", errors: "1 keys exported to out.jsonl\n" });
    expect(await readFile(join(directory, "out.jsonl"), "utf8")).toBe(exportText('{"key":"a/1","value":"x"}\n'));
    expect(await readdir(directory)).toEqual(["out.jsonl"]);
  });

  test("a file before the prefix is an error, and writes nothing", async () => {
    const host = new MemoryHost({ workingDirectory: directory });
    const run = await host.run("kv", "export", "new.jsonl", "users");
    expect(run).toMatchObject({ exitCode: 2, errors: expect.stringContaining("aspen kv export users new.jsonl") });
    expect(await readdir(directory)).toEqual([]);
    expect(await host.run("kv", "export", "app.v1", "new.jsonl")).toMatchObject({ exitCode: 0 });
  });

  test("a path that does not allow a file is a usage error", async () => {
    await writeFile(join(directory, "file"), "");
    const host = new MemoryHost({ workingDirectory: directory });
    for (const path of ["missing/out.jsonl", "file/out.jsonl", "."]) {
      const run = await host.run("kv", "export", "", path);
      expect(run.exitCode).toBe(2);
      expect(run.errors).toMatch(/^aspen: invalid_request: cannot write .*: E[A-Z]+\n/);
    }
  });

  test("Ctrl-C keeps the existing file, and leaves no other", async () => {
    await writeFile(join(directory, "out.jsonl"), "before");
    const host: MemoryHost = new MemoryHost({
      workingDirectory: directory,
      connect: async () => {
        host.interrupt();
        return new Promise<AspenClient>(() => {});
      },
    });
    const run = await host.run("kv", "export", "", "out.jsonl");
    expect(run).toMatchObject({ exitCode: 1, errors: "aspen: interrupted: out.jsonl was not written\n" });
    expect(await readFile(join(directory, "out.jsonl"), "utf8")).toBe("before");
    expect(await readdir(directory)).toEqual(["out.jsonl"]);
  });

  test("a failed export keeps the existing file", async () => {
    await writeFile(join(directory, "out.jsonl"), "before");
    const store = failingStore(new AspenError("unavailable", "no quorum"));
    const run = await new MemoryHost({ workingDirectory: directory, store }).run("kv", "export", "", "out.jsonl");
    expect(run.exitCode).toBe(4);
    expect(await readFile(join(directory, "out.jsonl"), "utf8")).toBe("before");
    expect(await readdir(directory)).toEqual(["out.jsonl"]);
  });
});

test("kv export with a file in the place of the prefix fails, and a prefix that matches no key succeeds", async () => {
  const host = new MemoryHost();
  await host.store.write({ kind: "set", key: "a", value: textBytes("1") });
  const run = await host.run("kv", "export", "backup.jsonl");
  expect(run).toMatchObject({ exitCode: 2, output: expect.not.stringContaining('"end"') });
  expect(run.errors).toContain('aspen kv export "" backup.jsonl');
  expect(await host.run("kv", "export", "user/")).toMatchObject({ exitCode: 0, output: exportText() });
});

test("a file from Windows is imported", async () => {
  const host = new MemoryHost({ input: [textBytes('\ufeff{"key":"a","value":"1"}\r\n{"key":"b","value":"2"}\r\n')] });
  expect(await host.run("kv", "import", "-")).toMatchObject({ exitCode: 0, errors: "" });
  expect((await host.run("kv", "export")).output).toBe(
    exportText('{"key":"a","value":"1"}\n{"key":"b","value":"2"}\n'),
  );
});

test.each([
  ["a table in UTF-16", "utf16le", "\ufeffkey,value,notes", (at: number) => `k${at},v,${"n".repeat(500)}`, "\ud83c"],
  ["a table in UTF-8", "latin1", "key,value,notes", (at: number) => `k${at},v,${"n".repeat(500)}`, "\xe9"],
  ["JSON Lines", "latin1", "", (at: number) => `{"key":"k${at}","value":"${"n".repeat(500)}"}`, "\xe9"],
] as const)("one bad character in %s fails the import before any write", async (_name, encoding, head, row, bad) => {
  const rows = Array.from({ length: 3_000 }, (_, at) => row(at) + (at === 2_900 ? bad : ""));
  await writeFile(join(directory, "in"), [head, ...rows, ""].join("\r\n"), encoding);
  const host = new MemoryHost({ workingDirectory: directory });
  const run = await host.run("kv", "import", "in");
  expect(run).toMatchObject({ exitCode: 1, errors: expect.stringContaining("in:2902: the line is not valid UTF-") });
  expect((await host.run("kv", "scan", "--count", "-o", "raw")).output).toBe("0\n");
});

describe("an export that is not whole", () => {
  const whole = exportText('{"key":"a","value":"}"}\n{"key":"b","value":"2"}\n');

  async function imported(text: string) {
    await writeFile(join(directory, "in"), text);
    const host = new MemoryHost({ workingDirectory: directory });
    const { exitCode } = await host.run("kv", "import", "in");
    return { exitCode, count: Number((await host.run("kv", "scan", "--count", "-o", "raw")).output) };
  }

  test("IJ6: writes nothing, wherever it is cut", async () => {
    for (let length = 1; length < whole.trimEnd().length; length += 1) {
      expect(await imported(whole.slice(0, length)), `${length} bytes`).toEqual({ exitCode: 1, count: 0 });
    }
  }, 60_000);

  test("is refused without its first line, and in front of another export", async () => {
    const lines = whole.trimEnd().split("\n");
    expect(await imported(lines.slice(1).join("\n"))).toEqual({ exitCode: 1, count: 0 });
    expect(await imported(`${lines.slice(0, -1).join("\n")}\n${whole}`)).toEqual({ exitCode: 1, count: 0 });
  });

  test("is imported if the user has removed, added or joined whole pairs", async () => {
    const edited = `${whole.replace(/.*"b".*\n/, "")}${exportText('{"key":"c","value":"3"}\n')}{"key":"d","value":"4"}\n`;
    expect(await imported(edited)).toEqual({ exitCode: 0, count: 3 });
  });

  test("fails the import of a pipe if the export could not even connect", async () => {
    const failed = await new MemoryHost({ connect: () => Promise.reject(new AspenError("unavailable", "down")) }).run(
      "kv",
      "export",
    );
    expect(await new MemoryHost({ input: [failed.outputBytes] }).run("kv", "import", "-")).toMatchObject({
      exitCode: 1,
    });
  });
});

test("an export in a newer format is refused", async () => {
  const host = new MemoryHost({ input: [textBytes(exportText(FILE).replace(":2}", ":3}"))] });
  expect(await host.run("kv", "import", "-")).toMatchObject({
    exitCode: 1,
    errors: expect.stringContaining("format 3"),
  });
});

describe("tags", () => {
  async function hostWithTags(): Promise<MemoryHost> {
    await mkdir(join(directory, "site"));
    await writeFile(join(directory, "site/index.html"), "hello");
    const host = new MemoryHost({ workingDirectory: directory });
    await host.run("blob", "add", "site", "--tag", "site");
    await host.run("blob", "add", "site/index.html", "--tag", "page");
    return host;
  }

  test("an export brings them to another cluster with their files", async () => {
    const host = await hostWithTags();
    await host.run("kv", "export", "", "all.jsonl");
    const other = new MemoryHost({ workingDirectory: directory });
    expect(await other.run("kv", "import", "all.jsonl", "--expect-keys", "2")).toMatchObject({ exitCode: 0 });
    expect(await other.blobs.client.tags.list()).toEqual(await host.blobs.client.tags.list());
    await other.run("blob", "get", "site", "copy");
    expect(await readFile(join(directory, "copy/index.html"), "utf8")).toBe("hello");
  });

  test("an export of 0.8.0, which has only the hashes of a directory, leaves them as they are", async () => {
    const host = await hostWithTags();
    const before = await host.blobs.client.tags.list();
    expect(before.items).toMatchObject([{ name: "page" }, { name: "site", format: "sequence" }]);
    let text = "";
    for (const tag of before.items) {
      const valueBase64 = Buffer.from(await host.blobs.store.readBlob(tag)).toString("base64");
      text += `${JSON.stringify({ key: `blob-tags/${tag.name}`, valueBase64 })}\n`;
    }
    await writeFile(join(directory, "old.jsonl"), text);
    expect(await host.run("kv", "import", "old.jsonl")).toMatchObject({ exitCode: 0 });
    expect(await host.blobs.client.tags.list()).toEqual(before);
  });
});
