import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { lockCommand } from "./command-lock.ts";

const takeUpLock = (directory: string) => lockCommand(directory, "up", (pid, path) => new Error(`${pid} ${path}`));

let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-lock-"));
});
afterEach(() => rm(root, { recursive: true }));

test("a lock that another aspen up holds is respected", async () => {
  const holder = spawn(process.execPath, ["-e", "console.log(); process.stdin.resume()", "up"]);
  // Right after the spawn, the system may not show its arguments yet.
  await once(holder.stdout, "data");
  await writeFile(join(root, "up.lock.3"), `${holder.pid}\n`);
  await expect(takeUpLock(root)).rejects.toThrow(`${holder.pid} ${join(root, "up.lock.3")}`);
  expect(await readdir(root)).toEqual(["up.lock.3"]);
  holder.kill();
  await once(holder, "close");
});

test.skipIf(process.platform !== "linux")("a lock is free if its process ID belongs to another program", async () => {
  await writeFile(join(root, "up.lock.3"), `${process.ppid}\n`);
  await takeUpLock(root);
  expect(await readdir(root)).toEqual(["up.lock.4"]);
});

test("a lock is free if it was released, is damaged, or belongs to a dead process", async () => {
  // Above the highest process ID on Linux.
  await writeFile(join(root, "up.lock.3"), `${2 ** 22 + 1}\n`);
  const unlock = await takeUpLock(root);
  expect(await readdir(root)).toEqual(["up.lock.4"]);
  await unlock();
  await takeUpLock(root);
  await writeFile(join(root, "up.lock.5"), "garbage");
  await takeUpLock(root);
  expect(await readdir(root)).toEqual(["up.lock.6"]);
});
