import type { KeyValueEntry } from "@aspenjs/kv";
import { integerOf } from "@aspenjs/kv/internal";
import { lostHeader, readJob } from "../jobs/find.ts";
import type { QueueParts } from "../queue-parts.ts";
import { isLost } from "../read-job.ts";
import type { JobHeader, StoredJob } from "../stored-job.ts";

type LargeJob =
  /**
   * The job was read. `returnCount` is how often a closing worker has moved it back to the queue without having read
   * it.
   */
  | { readonly kind: "read"; readonly job: StoredJob; readonly returnCount: number }
  | { readonly kind: "lost"; readonly error: unknown; readonly header: Pick<JobHeader, "id" | "group"> };

/** Reads a job that is stored as a large value, of which the claimed entry has only a reference. */
export async function readLargeJob<Job>(
  queue: QueueParts<Job>,
  entry: KeyValueEntry,
  signal: AbortSignal,
): Promise<LargeJob> {
  const { context, keys } = queue;
  const { entry: returns } = await context.store.get({ key: keys.returns(entry.key) }, { signal });
  const returnCount = returns === undefined ? 0 : (integerOf(returns.value) ?? 0);
  try {
    return { kind: "read", job: await readJob(queue, entry, { signal }), returnCount };
  } catch (error) {
    if (!isLost(error)) throw error;
    return { kind: "lost", error, header: await lostHeader(queue, entry.key, { signal }) };
  }
}
