import { execFile, spawnSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { examineDataDirectory } from "@aspenjs/data-directory/fs";
import { expect, test } from "vitest";
import { scratchDirectory, unpack } from "./releases.ts";

const UNSHARE = "/usr/bin/unshare";
const canMount =
  process.platform === "linux" && spawnSync(UNSHARE, ["-m", "sh", "-c", "mount -t tmpfs none /mnt"]).status === 0;
const PROGRAM = join(import.meta.dirname, "migrate-on-full-disk.ts");

// These samples have the state formats 3, 4 and 5.
test.skipIf(!canMount).for(["0.1.0", "next", "0.2.0"])(
  "%s: a disk that is full at any point of the migration loses nothing",
  { timeout: 400_000 },
  async (release) => {
    const [sample, disk] = [unpack(release, "data-directory.tar.gz"), scratchDirectory()];
    const { log, state } = await examineDataDirectory({ directory: join(sample, "node") });
    expect([log?.last.index, state?.checksum]).toEqual([expect.any(Number), expect.any(String)]);
    // The disk is mounted in a new mount namespace, and is gone when the program has ended.
    const script = 'mount -t tmpfs -o size=16m none "$4" && exec "$1" --conditions=@aspenjs/source "$2" "$3" "$4"';
    const words = ["-m", "sh", "-c", script, "sh", process.execPath, PROGRAM, sample, disk];
    const { stdout } = await promisify(execFile)(UNSHARE, words);
    const attempts = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as unknown);
    const whole = { version: 5, damage: [], last: log?.last, checksum: state?.checksum };
    expect(attempts.length).toBeGreaterThan(5);
    expect(attempts).toEqual([
      ...attempts.slice(1).map(() => ({ ...whole, outcome: "disk_full" })),
      { ...whole, outcome: "opened" },
    ]);
  },
);
