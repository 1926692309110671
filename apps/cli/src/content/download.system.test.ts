import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MemoryHost } from "../../test/memory-host.ts";

const FILM = new Uint8Array(3_000_000).map((_zero, position) => (position * 31) % 251);
const SMALL = FILM.subarray(0, 900_000);

test("a download to a full disk keeps the old file, and continues when there is room", async (context) => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
  const disk = join(directory, "disk");
  await mkdir(disk);
  const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=4m", "none", disk], { encoding: "utf8" });
  try {
    if (mounted.status !== 0) {
      console.log(`skipped: no small file system can be mounted here: ${mounted.stderr}`);
      return context.skip();
    }
    const host = new MemoryHost({ workingDirectory: directory });
    await writeFile(join(directory, "film"), FILM);
    await writeFile(join(directory, "small"), SMALL);
    expect(await host.run("blob", "add", "film", "--tag", "film")).toMatchObject({ exitCode: 0 });
    for (const name of ["film", "small"]) {
      expect(await host.run("kv", "put", name, "--file", name)).toMatchObject({ exitCode: 0 });
    }
    const downloads = [
      { words: ["blob", "get", "film", "disk/copy"], content: FILM, freeBytes: 2_000_000 },
      { words: ["kv", "get", "film", "--file", "disk/copy"], content: FILM, freeBytes: 2_000_000 },
      { words: ["kv", "get", "small", "--file", "disk/copy"], content: SMALL, freeBytes: 500_000 },
    ];
    for (const { words, content, freeBytes } of downloads) {
      await writeFile(join(disk, "copy"), "old");
      await writeFile(join(disk, "other"), new Uint8Array(2 ** 22 - freeBytes));
      const full = await host.run(...words);
      expect(full).toMatchObject({ exitCode: 1, output: "" });
      expect(full.errors).toMatch(
        /^aspen: disk_full: the disk of disk\/copy is full\. Free .* and run the command again$/m,
      );
      expect(full.errors.includes("resumes from there")).toBe(content === FILM);
      expect(await readFile(join(disk, "copy"), "utf8")).toBe("old");
      await rm(join(disk, "other"));
      expect(await host.run(...words)).toMatchObject({ exitCode: 0, errors: "" });
      expect(Buffer.compare(await readFile(join(disk, "copy")), content)).toBe(0);
      expect(await readdir(disk)).toEqual(["copy"]);
    }
  } finally {
    if (mounted.status === 0) expect(spawnSync("umount", ["-l", disk], { encoding: "utf8" }).stderr).toBe("");
    await rm(directory, { recursive: true });
  }
});
