/** Paths that only Linux has. Other systems have no `/proc`, and macOS refuses names that are not UTF-8. */
import fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { MemoryHost } from "../../test/memory-host.ts";

describe.skipIf(process.platform !== "linux")("on Linux", () => {
  test("blob add reports the size that it has read", async () => {
    const { byteLength } = await fs.readFile("/proc/version");
    const { output } = await new MemoryHost().run("blob", "add", "/proc/version", "-o", "jsonl");
    expect(JSON.parse(output)).toMatchObject({ byteLength });
  });

  test("blob add leaves out a name that is not UTF-8, names it, and stores the rest", async () => {
    const directory = await fs.mkdtemp(join(tmpdir(), "aspen-paths-"));
    onTestFinished(() => fs.rm(directory, { recursive: true }));
    const latin1 = Buffer.concat([Buffer.from(join(directory, "folder/")), Buffer.from("caf\xe9", "latin1")]);
    await fs.mkdir(latin1, { recursive: true });
    await fs.writeFile(Buffer.concat([latin1, Buffer.from("/inner")]), "odd");
    await fs.writeFile(join(directory, "folder/plain"), "plain");
    const host = new MemoryHost({ workingDirectory: directory });
    expect(await host.run("blob", "add", "folder", "--tag", "folder")).toMatchObject({
      exitCode: 0,
      errors: 'left out of folder, because the name "caf\\xe9" is not UTF-8; rename it to store it\n',
    });
    expect(await host.run("blob", "get", "folder", "copy")).toMatchObject({ exitCode: 0 });
    expect(await fs.readdir(join(directory, "copy"))).toEqual(["plain"]);
  });
});
