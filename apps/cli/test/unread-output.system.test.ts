import { execFileSync, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { closeSync, constants, existsSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { runProgram } from "../src/program.ts";
import { MemoryHost, MemoryStream } from "./memory-host.ts";

const MAIN = fileURLToPath(new URL("../src/main.ts", import.meta.url));

test("lease keep-alive renews the lease while nobody reads its output", async () => {
  const host = new MemoryHost({ onWait: (waiting) => (waiting.nowMs > 60_000 ? waiting.interrupt() : undefined) });
  const leaseId = (await host.run("lease", "grant", "3s", "-o", "raw")).output.trim();
  const output = new MemoryStream(false);
  const write = vi.spyOn(output, "write").mockReturnValue(new Promise(() => {}));
  expect(await runProgram(["lease", "keep-alive", leaseId], host.host(output))).toBe(0);
  expect(host.nowMs).toBeGreaterThan(60_000);
  expect(write).toHaveBeenCalledOnce();
});

test("aspen up starts its nodes and stops by SIGTERM while its pipe is full", async () => {
  const root = mkdtempSync(join(tmpdir(), "aspen-cli-"));
  execFileSync("mkfifo", [join(root, "pipe")]);
  const pipe = openSync(join(root, "pipe"), constants.O_RDWR | constants.O_NONBLOCK);
  expect(() => {
    for (let count = 0; count < 1_024; count += 1) writeSync(pipe, "x".repeat(4_096));
  }).toThrow("EAGAIN");
  const port = String(randomInt(20_000, 30_000));
  const up = spawn(process.execPath, ["--conditions=@aspenjs/source", MAIN, "up", "--nodes", "1", "--port", port], {
    cwd: root,
    stdio: ["ignore", pipe, pipe],
  });
  const exit = once(up, "exit");
  onTestFinished(async () => {
    up.kill("SIGKILL");
    await exit;
    closeSync(pipe);
    rmSync(root, { recursive: true, maxRetries: 10 });
  });
  await vi.waitUntil(() => up.exitCode !== null || existsSync(join(root, ".aspen/ticket")), { timeout: 120_000 });
  up.kill("SIGTERM");
  expect(await exit).toEqual([0, null]);
});
