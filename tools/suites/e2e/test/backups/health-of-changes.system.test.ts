import { rename, rm, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { backupsOf, operatorFolder, PATIENT } from "./operator.ts";

test("health and the metrics show the changes that the destination lacks", { timeout: 240_000 }, async () => {
  const { to, openIn, aspen } = await operatorFolder();
  await writeFile(to, "");
  const production = await openIn("production", { backups: { to, restore: "none" } });
  const changes = async () => (await backupsOf(production))?.changes;
  const gauges = async () => {
    const { output } = await aspen("--data-dir", "production", "metrics");
    return ["has_base", "unstored_seconds"].map((name) => output.match(`\naspen_backup_${name}\\S* (.+)`)?.[1]);
  };
  expect(await gauges()).toEqual(["0", undefined]);

  await rm(to);
  await expect.poll(changes, PATIENT).toEqual({ unstoredMs: undefined, hasBase: true });
  await production.put("a", "1");
  await expect.poll(gauges, PATIENT).toEqual(["1", "0"]);

  await rename(to, `${to}-gone`);
  await writeFile(to, "");
  await production.put("a", "2");
  const tasks = async () => (await backupsOf(production))?.failingTasks.map(({ task }) => task);
  await expect.poll(tasks, PATIENT).toContain("the backup of changes");
  expect(Number((await gauges())[1])).toBeGreaterThan(3);
  const { exitCode, output } = await aspen("--data-dir", "production", "health");
  expect(exitCode).toBe(0);
  expect(output).toMatch(/latest changes cannot be stored.+\n +keep the disks[^]+\nchanges: the changes of the last/);

  await rm(to);
  await rename(`${to}-gone`, to);
  await expect.poll(changes, PATIENT).toEqual({ unstoredMs: undefined, hasBase: true });
  const health = await aspen("--data-dir", "production", "health", "-o", "json");
  expect(JSON.parse(health.output).backups.changes).toMatchObject({ hasBase: true });
});
