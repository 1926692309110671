/**
 * The upgrade from directory version 1 to 2, which moves the log from LMDB to segment files, because those are faster
 * to write.
 */
import type { LogStore } from "@aspenjs/ports";
import { assertDone, faultError } from "../../fault-error.ts";
import { dataPaths } from "../../data-paths.ts";
import { assertRoom } from "../directory/disk-room.ts";
import { logCopyBytes, logFileNames, openNodeLog } from "../directory/node-log.ts";
import type { UpgradeStep } from "../upgrade/upgrade-step.ts";

const READ_BYTES = 4 * 1_048_576;

export const LOG_IN_SEGMENTS: UpgradeStep = {
  name: "the log moves to segment files",
  isOptional: true,
  prepare: async ({ directory, stagingDirectory, fields }) => {
    const from = dataPaths(directory).log;
    const to = dataPaths(stagingDirectory).log;
    const oldNames = await logFileNames(from);
    if (oldNames.length === 0) return { fields, replaced: [], removed: [] };
    const storeId = String(fields["storeId"]);
    const source = await openNodeLog({ directory: from, logStore: "lmdb", storeId, mustExist: true });
    try {
      await assertRoom(directory, "the upgrade of the log", logCopyBytes(source));
      const target = await openNodeLog({ directory: to, logStore: "segments", storeId });
      try {
        await copyLog(source, target);
      } finally {
        await target.close();
      }
    } finally {
      await source.close();
    }
    // The segment log has a placeholder file under the name of the LMDB file, so that file is replaced instead of
    // removed.
    const newNames = await logFileNames(to);
    const removed = oldNames.flatMap((name) => (newNames.includes(name) ? [`${name}-lock`] : [name, `${name}-lock`]));
    return { fields, replaced: newNames.map(inLog), removed: removed.map(inLog) };
  },
};

function inLog(name: string): string {
  return `log/${name}`;
}

/** Copies the hard state and all entries of one log into another, empty one. @throws AspenError */
async function copyLog(source: LogStore, target: LogStore): Promise<void> {
  const { hardState, purged, last, committed } = source.state;
  assertDone(await target.append({ hardState, entries: [] }));
  if (purged.index > 0) assertDone(await target.reset(purged));
  for (let next = purged.index + 1; next <= last.index;) {
    const read = source.read(next, last.index + 1, READ_BYTES);
    if (read.kind === "fault") throw faultError(read.fault);
    if (read.kind === "purged") throw new Error(`entry ${next} was purged from a log that nothing else uses`);
    assertDone(await target.append({ entries: read.entries }));
    next += read.entries.length;
  }
  assertDone(await target.append({ entries: [], committed }));
}
