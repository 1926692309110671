/** Releases up to 0.8.0 store the time to live of a key as a lease. Each sample has the key `expiring`, which lives for a day. */
import { createReadStream, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createGunzip } from "node:zlib";
import { prepareRecovery, restoreBackup } from "@aspenjs/data-directory/fs";
import { open } from "@aspenjs/embedded";
import { describe, expect, test } from "vitest";
import { CALL_MS_MAX, DAY_MS, SAMPLES, WITHOUT_DOWNTIME } from "./all-data.ts";
import { releasedFile, scratchDirectory, unpack } from "./releases.ts";

async function expiringIn(directory: string) {
  await using aspen = await open({ directory, callDeadlineMs: CALL_MS_MAX, ...WITHOUT_DOWNTIME });
  const { entry } = await aspen.store.get({ key: "expiring" });
  expect([entry?.leaseId, entry?.expiry?.ttlMs]).toEqual([undefined, DAY_MS]);
  return entry;
}

describe.each(SAMPLES)("release $release", ({ release }) => {
  const unpackNode = (): string => join(unpack(release, "data-directory.tar.gz"), "node");

  test("a restore counts a time to live anew from the moment of the backup", async () => {
    const directory = scratchDirectory();
    const source = createReadStream(releasedFile(release, "backup.gz")).pipe(createGunzip());
    const { head } = await restoreBackup({ directory, source });
    expect((await expiringIn(directory))?.expiry?.deadlineMs).toBe(head.logTimeMs + DAY_MS);
  });

  test("a recovery of a directory that was never migrated keeps a deadline, also if the state is damaged", async () => {
    const expected = await expiringIn(unpackNode());
    for (const isDamaged of [false, true]) {
      const directory = unpackNode();
      const path = join(directory, "state/state.sqlite");
      if (isDamaged) writeFileSync(path, readFileSync(path).fill(0, 0, 100));
      await (await prepareRecovery({ directory })).commit();
      expect(await expiringIn(directory)).toEqual(expected);
    }
  });
});

test("release 0.8.0: its series continues with a touch, which a restore applies to the key of the old files", async () => {
  const root = unpack("0.8.0", "destination.tar.gz");
  const to = join(root, "backups");
  const secret = readFileSync(join(root, "cluster.secret"), "utf8").trim();
  const options = { secret, backups: { to, restore: "latest" as const }, onWaiting() {}, ...WITHOUT_DOWNTIME };
  const series = globSync("*.json", { cwd: to })[0]?.slice("aspen-".length, -".json".length) ?? expect.fail();
  // The heartbeat files of a killed node delay a restore by 75 s. A clean stop removes them.
  for (const name of globSync(["*.marker", "*.serving"], { cwd: to })) rmSync(join(to, name));
  const first = await open({ ...options, directory: join(root, "first"), callDeadlineMs: CALL_MS_MAX });
  // Without the touch, a restore would count the time to live from the last change.
  const isTouched = await first.touch("expiring");
  await delay(20);
  await first.put("later", "change");
  const { entry } = await first.store.get({ key: "expiring" });
  await first.close();
  expect(isTouched).toBe(true);

  // Without the restored cluster's own series, only the old full backup and the files after it are left.
  for (const name of readdirSync(to)) if (!name.includes(series)) rmSync(join(to, name));
  await using second = await open({ ...options, directory: join(root, "second"), callDeadlineMs: CALL_MS_MAX });
  expect([await second.get("later"), (await second.store.get({ key: "expiring" })).entry]).toEqual(["change", entry]);
});
