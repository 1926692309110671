import { spawnSync } from "node:child_process";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openSqliteStateMachine } from "../../src/sqlite/index.ts";
import { LogScript } from "../../src/testing/log-script.ts";

test("a snapshot without room on the disk is refused, and the machine continues", async (context) => {
  const disk = await mkdtemp(join(tmpdir(), "aspen-room-"));
  const isMounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=16m", "none", disk]).status === 0;
  try {
    if (!isMounted) {
      console.log("skipped: no small file system can be mounted here");
      return context.skip();
    }
    const opened = await openSqliteStateMachine({ directory: join(disk, "state") });
    if (opened.kind === "fault") throw new Error(opened.fault.message);
    const { machine } = opened;
    const log = new LogScript();
    log.set("a", "1");
    await machine.apply(log.entries);
    expect(await machine.takeSnapshot()).toMatchObject({ kind: "fault", fault: { code: "disk_full" } });
    log.set("b", "2");
    expect(await machine.apply(log.entries.slice(-1))).toMatchObject({ kind: "applied" });
    expect(await machine.flush()).toMatchObject({ kind: "flushed" });
    expect(await readdir(join(disk, "state", "snapshots"))).toEqual([]);
    await machine.close();
  } finally {
    if (isMounted) spawnSync("umount", ["-l", disk]);
    await rm(disk, { recursive: true });
  }
});
