import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { open } from "@aspenjs/embedded";
import { startFakeS3 } from "@aspenjs/helpers/fake-s3";
import { expect, onTestFinished, test, vi } from "vitest";

test("open loads S3 in the node's thread, backs up, and restores on a new disk", { timeout: 120_000 }, async () => {
  const server = await startFakeS3();
  const root = await mkdtemp(join(tmpdir(), "aspen-s3-"));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await server.stop();
    await rm(root, { recursive: true, force: true });
  });
  for (const [name, value] of Object.entries(server.env)) vi.stubEnv(name, value);
  const backups = { to: `s3://${server.bucket}/shop`, everyMs: 1_000, restore: "latest" } as const;
  const backupCount = () => [...server.objects.keys()].filter((key) => key.endsWith(".backup")).length;
  {
    await using lost = await open({ directory: join(root, "lost"), backups });
    await lost.put("a", "1");
    // The next backup may have begun before the write, so this waits for two.
    await expect.poll(backupCount, { timeout: 60_000 }).toBeGreaterThan(backupCount() + 1);
  }
  await using restored = await open({ directory: join(root, "new"), backups });
  expect(await restored.get("a")).toBe("1");
});
