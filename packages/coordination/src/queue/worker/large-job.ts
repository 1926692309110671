import type { KeyValueEntry } from "@aspenjs/api";
import { integerOf } from "@aspenjs/api/internal";
import { scanAll } from "@aspenjs/api/views";
import { unescapeName } from "../../names.ts";
import { isLost, readJob } from "../dead-letters.ts";
import { nearStamp, prefixRange } from "../queue-keys.ts";
import type { QueueParts } from "../queue-parts.ts";
import { jobOf, type JobHeader, type StoredJob } from "../stored-job.ts";

type LargeJob =
  /** `returnCount` workers have closed before they had read it. */
  | { readonly kind: "read"; readonly job: StoredJob; readonly returnCount: number }
  | { readonly kind: "lost"; readonly error: unknown; readonly header: Pick<JobHeader, "id" | "group"> };

/** Reads a job whose entry only names its content. */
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
    // The header is lost with the content, so only a search finds the key that has the job's id and group (QK2).
    const ending = `/${nearStamp(entry.key, 1)}`;
    for await (const { key, value } of scanAll(context.store, { range: prefixRange(keys.ids) }, { signal })) {
      if (!key.endsWith(ending)) continue;
      const id = unescapeName(key.slice(keys.ids.length, -ending.length));
      return { kind: "lost", error, header: { ...jobOf(value).header, id } };
    }
    return { kind: "lost", error, header: {} };
  }
}
