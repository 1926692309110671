import { transaction } from "@aspenjs/store-kit/internal/primitives";
import { writeAll } from "../jobs/bulk.ts";
import { suspensionKeyOf } from "../jobs/suspensions.ts";
import { isAbsent } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";

/**
 * Deletes the records under `rests/` of jobs that are gone. Earlier releases ignore that folder, so their clients and
 * workers leave a job's record behind when they remove or rescue the job.
 */
export async function dropOrphanedSuspensions(
  queue: AnyQueue,
  jobKeys: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  // By the time a deletion arrives, the same worker may have the job again, with a new record.
  const deletions = jobKeys.map((key) =>
    transaction([{ kind: "delete", key: suspensionKeyOf(queue.keys, key) }], [isAbsent(key)]),
  );
  await writeAll(queue, deletions, { signal });
}
