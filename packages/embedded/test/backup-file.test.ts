import { createReadStream, existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { reportedMode } from "@aspenjs/helpers/windows";
import { readBackup } from "@aspenjs/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import { connect, open, openMemory } from "../src/index.ts";

let root, path, aspen;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-backup-"));
  path = join(root, "nightly.backup");
  aspen = await open({ directory: join(root, "data"), listen: "127.0.0.1:0" });
  await aspen.put("greeting", "hello");
});
afterEach(async () => {
  await aspen.close();
  await rm(root, { recursive: true });
});

test.each(["open", "connect"])("a client of %s writes a complete and private file", async (kind) => {
  await using remote = await connect(await aspen.issueTicket({ access: "admin" }));
  await (kind === "open" ? aspen : remote).backup(path);
  const items = await Array.fromAsync(readBackup(createReadStream(path)));
  expect(items.flatMap(({ entries = [] }) => entries.map(({ key }) => key))).toContain("greeting");
  expect((await stat(path)).mode & 0o777).toBe(reportedMode(0o600));
});

test("a backup that fails leaves the earlier file and nothing else", async () => {
  await writeFile(path, "earlier");
  await using reader = await connect(await aspen.issueTicket({ access: "read" }));
  await expect(reader.backup(path)).rejects.toMatchObject({ code: "forbidden" });
  expect([await readFile(path, "utf8"), await readdir(root)]).toEqual(["earlier", ["data", "nightly.backup"]]);
});

test("a call that names a file and writes none fails", async () => {
  for (const wrong of [[{ path }], [pathToFileURL(path)], [{}, path]]) {
    expect(() => aspen.backup(...wrong)).toThrow("Example");
  }
  for (const wrong of ["", root, join(path, "below")]) {
    await expect(aspen.backup(wrong)).rejects.toMatchObject({ code: "invalid_request" });
  }
  await using memory = await openMemory();
  await expect(memory.backup(path)).rejects.toMatchObject({ code: "unsupported" });
  expect(existsSync(path)).toBe(false);
});
