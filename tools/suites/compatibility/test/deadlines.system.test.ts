/** Releases up to 0.8.0 store the time to live of a key as a lease. Each sample has the key `expiring`, which lives for a day. */
import { createReadStream, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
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
