import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "@aspenjs/helpers/free-ports";

const MAIN = join(import.meta.dirname, "../src/main.ts");

test.each(["SIGINT", "SIGTERM"])("the relay stops cleanly at a %s that comes as it prints its URL", async (signal) => {
  const cwd = mkdtempSync(join(tmpdir(), "aspen-relay-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "signal.cjs"), `process.stdout.write = () => process.kill(process.pid, "${signal}");`);
  const flags = ["--conditions=@aspenjs/source", "--require=./signal.cjs"];
  const words = [...flags, MAIN, "relay", `http://127.0.0.1:${await freePort()}`, "--no-hole-punching"];
  const ended = spawnSync(process.execPath, words, { cwd, timeout: 120_000, killSignal: "SIGKILL" });
  expect([ended.status, ended.signal], String(ended.stderr)).toEqual([0, null]);
});
