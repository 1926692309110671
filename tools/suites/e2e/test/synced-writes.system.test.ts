import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";

const PROGRAM = join(import.meta.dirname, "programs/synced-writes.ts");

test("DY8: a peer of the last release that is killed after whenSynced has all earlier writes", async ({ skip }) => {
  skip(!(await hasRelease(LAST_RELEASE)), `this clone lacks the commit ${LAST_RELEASE.commit}`);
  const { embedded } = await installRelease(LAST_RELEASE);
  const root = await mkdtemp(join(tmpdir(), "aspen-synced-writes-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const words = ["--conditions=@aspenjs/source", PROGRAM, join(embedded, "../../.."), root];
  const { stdout } = await promisify(execFile)(process.execPath, words, { timeout: 180_000 });
  expect(JSON.parse(stdout)).toEqual([1, 2, 3, 4, 5, 3_000_000]);
}, 900_000);
