import { createHash } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportedMode } from "@aspenjs/helpers/windows";
import type { BackupHead } from "@aspenjs/protocol";
import { BackupWriter, encodeBackupHead } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryHost } from "../../../test/memory-host.ts";

const HEAD: BackupHead = {
  clusterId: "memory",
  release: "0.8.0",
  createdMs: 0,
  lastApplied: { term: 1, index: 3 },
  revision: 1,
  logTimeMs: 0,
  entryCount: 0,
  keyCount: 0,
  entryBytes: 0,
  leaseCount: 0,
  blobCount: 0,
  blobBytes: 0,
  documentCount: 0,
  documentBytes: 0,
};

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-cli-backup-"));
  await writeFile(join(directory, "old.backup"), "an earlier backup");
});
afterEach(() => rm(directory, { recursive: true }));

function hostWith(between: () => void): MemoryHost {
  const host = new MemoryHost({
    workingDirectory: directory,
    backup: async function* backup({ onBegun, onDigest } = {}) {
      const writer = new BackupWriter();
      onBegun?.(HEAD);
      const [head, end] = [writer.part("head", encodeBackupHead(HEAD)), writer.end()];
      yield head;
      between();
      yield end;
      onDigest?.(createHash("sha256").update(head).update(end).digest("hex"));
    },
  });
  return host;
}

describe("aspen cluster backup", () => {
  test("writes a file that only its owner can read, and that verify accepts", async () => {
    const host = hostWith(() => {});
    const made = await host.run("cluster", "backup", "old.backup", "-o", "json");
    expect(made).toMatchObject({ exitCode: 0, errors: "" });
    expect((await stat(join(directory, "old.backup"))).mode & 0o777).toBe(reportedMode(0o600));
    const verified = await host.run("backup", "verify", "old.backup", "-o", "json");
    expect(verified.output).toBe(made.output);
  });

  test.each([
    ["Ctrl-C", (host: MemoryHost) => host.interrupt(), "aspen: interrupted: old.backup was not written\n"],
    [
      "a lost node",
      () => {
        throw new AspenError("unavailable", "the node has stopped");
      },
      "old.backup was not written\naspen: unavailable: the node has stopped\n",
    ],
  ])("%s leaves the earlier file and nothing else", async (_name, interrupt, errors) => {
    const host: MemoryHost = hostWith(() => interrupt(host));
    const run = await host.run("cluster", "backup", "old.backup");
    expect(run.exitCode).not.toBe(0);
    expect(run.errors.replace(/ {2}the ticket is .*\n/, "")).toBe(errors);
    expect(await readdir(directory)).toEqual(["old.backup"]);
    expect(await readFile(join(directory, "old.backup"), "utf8")).toBe("an earlier backup");
  });

  test("names the keys of documents whose content is left out, and succeeds", async () => {
    const host = new MemoryHost({
      workingDirectory: directory,
      backup: async function* backup({ onBegun, onOmitted, onDigest } = {}) {
        onBegun?.(HEAD);
        yield new BackupWriter().part("head", encodeBackupHead(HEAD));
        onDigest?.("00".repeat(32));
        onOmitted?.({ keyCount: 3, keys: [{ document: "notes", key: "film\u001b" }] });
      },
    });
    const errors = expect.stringContaining('  document "notes", key "film\\u001b"\n  and 2 more\n');
    expect(await host.run("cluster", "backup", "new.backup", "-o", "json")).toMatchObject({ exitCode: 0, errors });
  });

  test("takes a name for a destination only if no file can have it, and repeats no credentials", async () => {
    const host = hostWith(() => {});
    expect((await host.run("cluster", "backup", "backups")).exitCode).toBe(0);
    expect((await stat(join(directory, "backups"))).isFile()).toBe(true);
    const { exitCode, errors } = await host.run("cluster", "backup", "s3://key:hush@bucket/shop");
    expect({ exitCode, errors }).toEqual({ exitCode: 2, errors: expect.not.stringContaining("hush") });
  });

  test("names the right command for the words of other stores", async () => {
    const host = hostWith(() => {});
    expect((await host.run("backup", "x.backup")).errors).toContain("aspen cluster backup x.backup");
    expect((await host.run("cluster", "snapshot", "save", "x.db")).errors).toContain("aspen cluster backup x.db");
  });
});
