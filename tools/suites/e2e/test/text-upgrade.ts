import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";

const PROGRAM = join(import.meta.dirname, "programs/upgraded-text.ts");

export function testTextUpgrade(release: EarlierRelease): void {
  test(`DX8: files and copies of release ${release.version} converge across a compaction`, async ({ skip }) => {
    skip(!(await hasRelease(release)), `this clone lacks the commit ${release.commit}`);
    const { embedded } = await installRelease(release);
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
}
