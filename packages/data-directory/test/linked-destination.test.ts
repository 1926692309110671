import { mkdir, mkdtemp, readdir, rm, symlink, unlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { openBackupDestination } from "../src/fs/destinations/open-destination.ts";

test("backups stay in their directory when the link to it is removed", async ({ signal }) => {
  const root = await mkdtemp(join(tmpdir(), "aspen-linked-"));
  onTestFinished(() => rm(root, { recursive: true }));
  await mkdir(join(root, "volume"));
  await symlink(join(root, "volume"), join(root, "link"), "junction");
  const destination = await openBackupDestination(join(root, "link"));
  await destination.list("", signal);
  await unlink(join(root, "link"));
  await destination.write("a.backup", Readable.from([Buffer.from("content")]), signal);
  await destination.close();
  expect(await readdir(join(root, "volume"))).toEqual(["a.backup"]);
});
