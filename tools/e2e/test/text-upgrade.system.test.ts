import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../workspace/free-ports.ts";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";

const PROGRAM = join(import.meta.dirname, "programs/upgraded-text.ts");

test("DX8: files and copies of the last release converge across a compaction", async ({ skip }) => {
  skip(!(await hasRelease(LAST_RELEASE)), "the history lacks the last release");
  const { embedded } = await installRelease(LAST_RELEASE);
  const root = await mkdtemp(join(tmpdir(), "aspen-text-upgrade-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const [port] = await freePorts(1);
  const words = ["--conditions=@aspenjs/source", PROGRAM, join(embedded, "../../.."), root, `127.0.0.1:${port}`];
  const { stdout } = await promisify(execFile)(process.execPath, words, { timeout: 180_000 });
  expect(JSON.parse(stdout)).toEqual({
    texts: ["All trees grow", "All trees grow", "All trees grow"],
    isEqual: true,
    withDeletedText: [],
  });
}, 900_000);
