/** Cuts the power of an instance that restores a backup by itself, after each rename of one recorded run. */
import { cp, mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { open } from "@aspenjs/embedded";
import { searchSeed } from "@aspenjs/seeds";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, onTestFinished, test } from "vitest";
import { DiskModel, writeImage } from "../src/power-cut/disk-model.ts";
import { runTracedWriter } from "../src/power-cut/writer-run.ts";

const PROGRAM = fileURLToPath(new URL("programs/restoring-instance.ts", import.meta.url));
const LARGE = "x".repeat(1_100_000);

test("after a power cut in a restore, the next start has all data", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-restore-power-"));
  onTestFinished(() => rm(root, { recursive: true, maxRetries: 5 }));
  const [original, backups, folder] = [join(root, "original"), join(root, "backups"), join(root, "restored")];
  const writer = await open({ directory: original });
  await Promise.all([writer.put("small", "1"), writer.put("large", LARGE)]);
  await writer.close();
  await mkdir(backups);
  const backedUp = await open({ directory: original, backups: { to: backups } });
  await expect.poll(() => readdir(backups), { timeout: 60_000 }).toContainEqual(expect.stringMatching(/\.backup$/));
  await backedUp.close();
  // Each start gets its own copy of the destination, so that it does not wait for the heartbeat of the one before.
  const copyFor = (directory: string) =>
    cp(backups, `${directory}-to`, { recursive: true }).then(() => `${directory}-to`);

  await mkdir(folder, { mode: 0o700 });
  const disk = await DiskModel.of(folder);
  const command = [process.execPath, ...process.execArgv, PROGRAM, folder, await copyFor(folder)];
  const { calls } = await runTracedWriter({ command, messageCount: 1, folder, traceFile: join(root, "trace") });
  disk.load(calls);
  const random = new SeededRandom(searchSeed);
  expect(disk.renameMicros.length).toBeGreaterThan(5);
  // Each instant gives two disks: one has only what was synced, and the other has everything, as after a kill.
  for (const [cut, cutMicros] of disk.renameMicros.flatMap((at) => [at, at]).entries()) {
    disk.playUntil(cutMicros);
    const directory = join(root, `cut-${cut}`);
    await writeImage(disk.afterCut({ random, keptPerMille: (cut % 2) * 1_000, isLengthKept: true }), directory);
    await using aspen = await open({ directory, backups: { to: await copyFor(directory), restore: "latest" } });
    const values = [await aspen.get("small"), (await aspen.get("large")) === LARGE];
    expect(values, `seed ${searchSeed}, cut ${cut}`).toEqual(["1", true]);
  }
}, 600_000);
