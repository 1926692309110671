import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";

const CHILD = join(import.meta.dirname, "../programs/disk-full-child.ts");
/** This program is part of util-linux. */
const UNSHARE = "/usr/bin/unshare";
const canMount =
  process.platform === "linux" && spawnSync(UNSHARE, ["-m", "sh", "-c", "mount -t tmpfs none /mnt"]).status === 0;

interface Filled {
  readonly faults: readonly string[];
  readonly index: number;
  readonly revision: number;
}

describe.skipIf(!canMount)("a disk that is full", () => {
  test("stops the machine with disk_full, and the log has what the disk did not take", () => {
    const root = mkdtempSync(join(tmpdir(), "aspen-full-"));
    // The disk is mounted in a new mount namespace, and is gone when the processes in it have ended.
    const node = `"${process.execPath}" --conditions=@aspenjs/source "${CHILD}" "${root}"`;
    const script =
      `mount -t tmpfs -o size=6m none "${root}" && filled=$(${node} fill) && echo "$filled" && ` +
      `index=$(echo "$filled" | sed 's/.*"index":\\([0-9]*\\).*/\\1/') && ` +
      `mount -o remount,size=32m "${root}" && ${node} reopen "$index"`;
    const [filled = "", reopened = ""] = execFileSync(UNSHARE, ["-m", "sh", "-c", script])
      .toString()
      .trim()
      .split("\n");
    rmSync(root, { recursive: true });
    const { faults, index, revision } = JSON.parse(filled) as Filled;
    expect(faults).toEqual(["disk_full", "disk_full"]);
    expect(index).toBeGreaterThan(40);
    expect(index % 3, "batches of three are applied as a whole").toBe(0);
    const { stored, ...applied } = JSON.parse(reopened) as { readonly stored: number };
    expect(stored).toBeLessThan(index);
    expect(stored % 3, "a flush has whole batches").toBe(0);
    expect(applied).toEqual({ revision, known: 40 });
  }, 180_000);
});
