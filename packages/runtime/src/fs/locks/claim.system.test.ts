import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { takeClaim } from "./claim.ts";

const POSIX_LOCK = `globalThis.file = new (require("node:sqlite").DatabaseSync)(process.argv[1]);
  file.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE"); console.log("locked"); process.stdin.resume();`;

describe.runIf(process.platform === "linux").each([
  ["a POSIX lock", process.execPath, (path: string) => ["-e", POSIX_LOCK, path]],
  ["an flock", "flock", (path: string) => ["-xn", path, "sh", "-c", "echo locked; cat"]],
])("beside a process that takes only %s", (_, command, wordsOf) => {
  test("a claim is excluded by that process, and excludes it", async () => {
    const directory = mkdtempSync(join(tmpdir(), "aspen-claim-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const path = join(directory, "claim");
    const other = spawn(command, wordsOf(path), { stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void other.stdin.destroy());
    await once(other.stdout, "data");
    expect(await takeClaim(path)).toBeUndefined();
    other.stdin.end();
    await once(other, "close");

    const release = (await takeClaim(path, true)) ?? expect.fail("the claim is still held");
    expect(spawnSync(command, wordsOf(path)).status).toBe(1);
    release();
    expect(spawnSync(command, wordsOf(path)).status).toBe(0);
  });
});
