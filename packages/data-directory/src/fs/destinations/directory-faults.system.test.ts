import { execFileSync, spawnSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readdirSync, rmSync } from "node:fs";
import { stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import type { Clock } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { DirectoryDestination } from "./directory-destination.ts";
import { openBackupDestination } from "./open-destination.ts";

const { signal } = new AbortController();

async function* content(value: string) {
  yield Buffer.from(value);
}

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "destination-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Counts the running calls of `node:fs/promises`. The first of them that a read makes is `open`. */
const pendingOpens = (): number => process.getActiveResourcesInfo().filter((kind) => kind === "FSReqPromise").length;

test("calls that hang end with their signal or by themselves, and leave threads for other work", async () => {
  const directory = newDirectory();
  // Opening a pipe without a writer blocks a thread of the pool, as a call to a hung mount does.
  execFileSync("mkfifo", [join(directory, "pipe")]);
  let writer: number;
  try {
    const stopping = new AbortController();
    const read = async () => text((await openBackupDestination(directory)).read("pipe", stopping.signal));
    const readings = Promise.allSettled(Array.from({ length: 8 }, read));
    // A read follows links before it opens the file. If it were aborted during that step, nothing would hang.
    await expect.poll(pendingOpens).toBeGreaterThan(0);
    stopping.abort("stop");
    expect(await readings).toEqual(Array.from({ length: 8 }, () => ({ status: "rejected", reason: "stop" })));
    await expect.poll(() => stat(directory), { timeout: 20_000 }).toBeDefined();
    const real = createSystemClock();
    const hasty: Clock = { ...real, setTimer: (_delayMs, callback) => real.setTimer(1, callback) };
    const removing = new DirectoryDestination(directory, hasty).remove("pipe", signal);
    await expect(removing).rejects.toMatchObject({ code: "unavailable" });
  } finally {
    writer = openSync(join(directory, "pipe"), "r+");
  }
  await (await openBackupDestination(directory)).write("a", content("text"), signal);
  closeSync(writer);
  expect(readdirSync(directory)).toEqual(["a", "pipe"]);
});

test("a full or read-only volume refuses a write, and keeps its files readable", async (context) => {
  const directory = newDirectory();
  const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=64k", "none", directory]);
  context.skip(mounted.status !== 0, "mounting a tmpfs needs root");
  onTestFinished(() => void execFileSync("umount", [directory]));
  const destination = await openBackupDestination(directory);
  await destination.write("a", content("old"), signal);
  await expect(destination.write("a", content("x".repeat(100_000)), signal)).rejects.toMatchObject({
    code: "disk_full",
  });
  expect(readdirSync(directory)).toEqual(["a"]);
  execFileSync("mount", ["-o", "remount,ro", directory]);
  await expect(destination.write("a", content("new"), signal)).rejects.toMatchObject({ code: "forbidden" });
  expect(await destination.list("", signal)).toEqual([{ name: "a", byteLength: 3 }]);
  expect(await text(destination.read("a", signal))).toBe("old");
});
