import type { WaitOptions } from "@aspenjs/store-kit";
import { transaction, unescapeName } from "@aspenjs/store-kit/internal/primitives";
import { writeAll } from "../jobs/bulk.ts";
import { promoteSuccessor, successorsPrefix } from "../jobs/job-steps.ts";
import { spanOf } from "../queue-counts.ts";
import { isEmpty } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";

/** How many keys one call reads. */
const PAGE_KEYS = 1_000;

/**
 * Reads one page of successors, and queues those whose id is free. A worker of release 0.4.0 does not know successors, so
 * it leaves a job's successor behind when it ends the job.
 * @returns the start of the next page, if there is one
 */
export async function queueStrandedSuccessors(
  queue: AnyQueue,
  start: string,
  options: WaitOptions,
): Promise<string | undefined> {
  const { context, keys } = queue;
  const prefix = successorsPrefix(keys);
  const range = spanOf(start, spanOf(prefix).end);
  const { entries, isTruncated } = await context.store.scan({ range, limit: PAGE_KEYS, keysOnly: true }, options);
  const ids = new Set(
    entries.map(({ key }) => unescapeName(key.slice(prefix.length, key.indexOf("/", prefix.length)))),
  );
  const commands = [...ids].map((id) => transaction(promoteSuccessor(keys, id), [isEmpty(keys.idPrefix(id))]));
  await writeAll(queue, commands, options);
  return isTruncated ? entries.at(-1)?.key : undefined;
}
