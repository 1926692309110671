import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { examineDataDirectory } from "./examine-data-directory.ts";
import { unreadableFinding } from "./finding.ts";

const NOT_EXAMINED = { code: "conflict", message: expect.stringContaining("no sign of damage: keep the directory") };

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-examined-"));
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => rm(directory, { recursive: true }));

test("a missing directory for temporary files does not prevent the examination", async () => {
  vi.stubEnv("TMPDIR", join(directory, "gone"));
  await expect(examineDataDirectory({ directory })).resolves.toHaveProperty("findings");
});

test.each(["SIGKILL", "SIGTERM"])("an examination that %s ends finds no damage", async (signal) => {
  const code = `process.kill(process.pid, "${signal}"); await new Promise(() => setInterval(() => {}, 1e6))`;
  vi.stubEnv("NODE_OPTIONS", `--import=data:text/javascript,${encodeURIComponent(code)}`);
  const examining = examineDataDirectory({ directory });
  await expect(examining).rejects.toMatchObject(NOT_EXAMINED);
  await expect(examining).rejects.toThrow(signal);
});

test("too many open files are not damage, and a failing disk is", () => {
  expect(() => unreadableFinding("log", "EMFILE: too many open files, open 'log'")).toThrow("too many open files");
  expect(unreadableFinding("log", "EIO: i/o error, read")).toMatchObject({ severity: "damage", kind: "unreadable" });
});
