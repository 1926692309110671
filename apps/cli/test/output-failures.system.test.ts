import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, openSync } from "node:fs";
import { mkdtemp, open, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { AspenProcess, processesIn } from "./aspen-process.ts";

const MAIN = fileURLToPath(new URL("../src/main.ts", import.meta.url));
const FULL_DISK = "/dev/full";
/** A limit for a hanging process. */
const END_MS_MAX = 120_000;

let directory = "";

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-output-"));
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

test.skipIf(!existsSync(FULL_DISK))("a full disk for the output is an error in one line", async () => {
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", MAIN, "--help"], {
    stdio: ["ignore", openSync(FULL_DISK, "w"), "pipe"],
  });
  let errors = "";
  child.stderr?.on("data", (text: Buffer) => (errors += text.toString()));
  expect(await once(child, "close")).toEqual([1, null]);
  expect(errors).toMatch(/^aspen: internal: cannot write to standard output: ENOSPC.*\n$/);
});

test("aspen up stops its nodes when its terminal is closed", async () => {
  const up = new AspenProcess(["up", "--nodes", "1"], { workingDirectory: directory, timeoutMs: END_MS_MAX });
  await up.printed(/^starting 1 node with/m);
  await up.printed(/^ready;/m);
  // What it writes from now on fails, and it writes that it stops.
  up.child.stdout?.destroy();
  up.child.stderr?.destroy();
  up.signal("SIGHUP");
  expect(await up.ended).toMatchObject({ exitCode: 0 });
  expect(processesIn(directory)).toEqual([]);
});

test("a ticket that the shell writes to a file can be read by its owner alone", async () => {
  await writeFile(join(directory, "secret"), randomBytes(32).toString("hex"), { mode: 0o600 });
  const path = join(directory, "ticket");
  const file = await open(path, "w", 0o644);
  const words = ["cluster", "ticket", "--secret-file", "secret", "--endpoint", "/ip4/127.0.0.1/tcp/7600"];
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", MAIN, ...words], {
    cwd: directory,
    stdio: ["ignore", file.fd, "inherit"],
  });
  expect(await once(child, "exit")).toEqual([0, null]);
  await file.close();
  expect(await readFile(path, "utf8")).toMatch(/^aspenclient/);
  expect((await stat(path)).mode & 0o777).toBe(0o600);
});
