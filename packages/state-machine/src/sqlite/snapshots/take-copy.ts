import { removeDatabase } from "../database/state-files.ts";
import type { Maintenance, MaintenanceOutcome, MaintenanceTask } from "../maintenance/maintenance.ts";

/** A smaller copy is verified in about the time that another thread needs to start. */
const SECOND_THREAD_BYTES_MIN = 16 * 1_048_576;

/**
 * Makes the file of a snapshot, or leaves none. Verifying the entries takes longest, so two threads share that.
 * @param newMaintenance gives the second thread
 */
export async function takeCopy(
  task: Extract<MaintenanceTask, { kind: "copy" }>,
  first: Maintenance,
  newMaintenance: () => Maintenance,
): Promise<MaintenanceOutcome<"seal">> {
  const path = task.targetPath;
  const copy = await first.run<"copy">(task);
  if (copy.kind === "fault") return copy;
  const second = copy.result.byteLength >= SECOND_THREAD_BYTES_MIN ? newMaintenance() : undefined;
  const checks = await Promise.all(
    copy.result.parts.map((part, at) =>
      (at === 0 ? first : (second ?? first)).run<"check">({ kind: "check", path, part }),
    ),
  );
  await second?.close();
  let entryCount = 0;
  for (const check of checks) {
    if (check.kind === "fault") {
      await removeDatabase(path);
      return check;
    }
    entryCount += check.result;
  }
  return first.run<"seal">({ kind: "seal", path, entryCount });
}
