/**
 * Reads successors. A successor is a job that waits outside of the wait queue until its predecessor, the job that has
 * its id, has ended. `job-steps.ts` has the steps that store and release it.
 */
import type { KeyValueEntry, Revision } from "@aspenjs/kv";
import type { WaitOptions } from "@aspenjs/store-kit";
import type { Subject } from "../queue-counts.ts";
import { prefixRange, type QueueKeys, stampIn } from "../queue-keys.ts";
import { type Found, foundAt } from "./find.ts";
import { successorPrefix, successorsPrefix } from "./job-steps.ts";

/** Whether the key is the one that a successor has for its id. It lies among the jobs' keys, but holds no job. */
export function isSuccessorId(keys: QueueKeys, key: string): boolean {
  return key.startsWith(successorsPrefix(keys)) && key.endsWith(`/id/${stampIn(key)}`);
}

/** Returns the entry of the successor with this id, if there is one, and the revision of the read. */
export async function searchSuccessor(
  { context, keys }: Subject,
  id: string,
  options?: WaitOptions,
): Promise<{ readonly entry: KeyValueEntry | undefined; readonly revision: Revision }> {
  const range = prefixRange(`${successorPrefix(keys, id)}job/`);
  const { entries, revision } = await context.store.scan({ range, limit: 1 }, options);
  return { entry: entries[0], revision };
}

export async function findSuccessor(queue: Subject, id: string, options?: WaitOptions): Promise<Found | undefined> {
  const { entry } = await searchSuccessor(queue, id, options);
  return entry && foundAt(queue, entry, options);
}
