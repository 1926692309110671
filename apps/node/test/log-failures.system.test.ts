import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { assert, expect, onTestFinished, test } from "vitest";
import { expectSuccess, NodeProgram } from "./node-program.ts";

const FLOOD = fileURLToPath(new URL("programs/log-flood.ts", import.meta.url));
/** A device whose writes fail with ENOSPC. */
const FULL_DISK = "/dev/full";

test.skipIf(!existsSync(FULL_DISK))("a node whose log is on a full disk serves, and stops by SIGTERM", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-node-"));
  const log = await open(FULL_DISK, "w");
  const words = ["--data-dir", "data", "--listen", "/ip4/127.0.0.1/tcp/0"];
  const program = new NodeProgram(words, root, {}, { errors: log.fd });
  onTestFinished(async () => {
    program.child.kill("SIGKILL");
    await program.ended;
    await log.close();
    await rm(root, { recursive: true });
  });
  await program.listening(join(root, "data/node.json"));
  program.child.kill("SIGTERM");
  await expectSuccess(program);
});

function startFlood(errors: "pipe" | number, ...words: readonly string[]) {
  const flood = spawn(process.execPath, ["--conditions=@aspenjs/source", FLOOD, ...words], {
    stdio: ["ignore", "pipe", errors],
  });
  onTestFinished(() => void flood.kill("SIGKILL"));
  return flood;
}

test("a socket that is not read neither blocks the program nor holds up its end", async () => {
  expect(await once(startFlood("pipe"), "exit")).toEqual([1, null]);
});

test("a pipe that is not read neither blocks the program nor holds up its end", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-node-"));
  onTestFinished(() => rm(root, { recursive: true }));
  execFileSync("mkfifo", [join(root, "pipe")]);
  const pipe = await open(join(root, "pipe"), "r+");
  onTestFinished(() => pipe.close());
  expect(await once(startFlood(pipe.fd), "exit")).toEqual([1, null]);
});

test("a reader that starts late gets the count of dropped lines, the last lines and the crash report", async () => {
  const { stdout, stderr } = startFlood("pipe", "--long-flush");
  assert(stdout !== null && stderr !== null);
  await once(stdout, "data");
  const log = await text(stderr);
  const lost = [...log.matchAll(/"lostLines":(\d+)/g)].reduce((sum, [, count]) => sum + Number(count), 0);
  expect(lost).toBeGreaterThan(0);
  expect(lost + [...log.matchAll(/"line":/g)].length).toBe(4_000);
  expect(log.slice(-4_000)).toMatch(/"line":4000.*Warning: a warning\naspen-node: internal: Error: the last words/s);
});
