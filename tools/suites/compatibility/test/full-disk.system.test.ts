import { execFile, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { examineSqliteState } from "@aspenjs/state-machine/sqlite";
import { expect, test } from "vitest";
import { scratchDirectory, unpack } from "./releases.ts";

const UNSHARE = "/usr/bin/unshare";
const canMount =
  process.platform === "linux" && spawnSync(UNSHARE, ["-m", "sh", "-c", "mount -t tmpfs none /mnt"]).status === 0;
const PROGRAM = join(import.meta.dirname, "migrate-on-full-disk.ts");

// These samples have the state formats 3, 4 and 5.
test.skipIf(!canMount).for(["0.1.0", "next", "0.2.0"])(
  "%s: a disk that is full at any point of the migration loses nothing",
  { timeout: 300_000 },
  async (release) => {
    const [sample, disk] = [unpack(release, "data-directory.tar.gz"), scratchDirectory()];
    const state = await examineSqliteState({
      directory: join(sample, "node/state"),
      scratchDirectory: scratchDirectory(),
    });
    if (state.kind !== "intact") expect.fail(`the state of the sample is ${state.kind}`);
    const identity = JSON.parse(readFileSync(join(sample, "node/identity.json"), "utf8")) as object;
    // The disk is mounted in a new mount namespace, and is gone when the program has ended.
    const script = 'mount -t tmpfs -o size=3m none "$4" && exec "$1" --conditions=@aspenjs/source "$2" "$3" "$4"';
    const words = ["-m", "sh", "-c", script, "sh", process.execPath, PROGRAM, sample, disk];
    const { stdout } = await promisify(execFile)(UNSHARE, words);
    const attempts = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as unknown);
    const migrated = { ...identity, version: 6, ...(release === "0.1.0" && { logStore: "lmdb" }) };
    const whole = { identity: migrated, checksum: state.checksum };
    // SQLite reports some failed writes as I/O errors. A node names them `disk_full` after it has measured the disk.
    const refusal = expect.stringMatching(/^(disk_full|io_failed)$/) as string;
    expect(attempts.length).toBeGreaterThan(5);
    expect(attempts).toEqual([
      ...attempts.slice(1).map(() => ({ ...whole, outcome: refusal })),
      { ...whole, outcome: "opened" },
    ]);
  },
);
