import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { open } from "../src/index.ts";

test("a node outlives the links to its directory, also through a takeover, but not the directory", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-links-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const [volume, release] = [join(root, "volume"), join(root, "release")];
  await Promise.all([mkdir(volume), mkdir(release)]);
  await symlink(volume, join(release, "storage"));
  const options = { directory: join(release, "storage", "data"), shared: true, onError: () => {} };
  const first = await open(options);
  onTestFinished(() => first.close());
  const second = await open(options);
  onTestFinished(() => second.close());
  await rm(release, { recursive: true });
  await first.put("large", "x".repeat(2_000_000), { deadlineMs: 60_000 });
  await first.close();
  expect(await second.get("large", { deadlineMs: 60_000 })).toHaveLength(2_000_000);
  expect(existsSync(release)).toBe(false);
  await rename(volume, join(root, "moved"));
  await expect(second.put("key", "value")).rejects.toThrow("is gone");
});
