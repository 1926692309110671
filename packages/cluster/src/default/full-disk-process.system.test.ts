import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { examineDataDirectory } from "@aspenjs/data-directory/fs";
import { availableBytes } from "@aspenjs/data-directory/internal/fs";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import { openDefaultNode } from "./index.ts";

test("a node on a full disk says so, and its examination finds no damage", async (context) => {
  const disk = await mkdtemp(join(tmpdir(), "aspen-full-"));
  const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=8m", "none", disk], { encoding: "utf8" });
  try {
    if (mounted.status !== 0) {
      console.log(`skipped: no small file system can be mounted here: ${mounted.stderr}`);
      return context.skip();
    }
    const dataDirectory = join(disk, "node");
    const secret = ClusterSecret.generate(createSystemRandom());
    const options = { dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] };
    await (await openDefaultNode(options)).stop();
    await expect(writeFile(join(disk, "other"), new Uint8Array(2 ** 23))).rejects.toThrow("ENOSPC");
    await expect(openDefaultNode(options)).rejects.toMatchObject({
      code: "disk_full",
      message: expect.stringMatching(/the disk is full.*keep the directory/),
    });
    const { findings } = await examineDataDirectory({ directory: dataDirectory });
    expect(findings).toMatchObject([{ severity: "omission", kind: "diskFull" }]);
  } finally {
    if (mounted.status === 0) expect(spawnSync("umount", ["-l", disk], { encoding: "utf8" }).stderr).toBe("");
    await rm(disk, { recursive: true });
  }
});

test("the free space of a data directory is that of its fullest disk", async (context) => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-disks-"));
  const state = join(directory, "state");
  await mkdir(state);
  const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=1m", "none", state], { encoding: "utf8" });
  try {
    if (mounted.status !== 0) return context.skip();
    expect(await availableBytes(directory)).toBe(2 ** 20);
  } finally {
    if (mounted.status === 0) expect(spawnSync("umount", ["-l", state], { encoding: "utf8" }).stderr).toBe("");
    await rm(directory, { recursive: true });
  }
});
