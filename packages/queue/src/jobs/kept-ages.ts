/**
 * Applies a changed `keep.completed.ageMs` to the jobs that have already ended. The cluster deletes a kept job at the
 * end of its time to live, which was fixed when the job ended. So these jobs are rewritten with a new time to live,
 * from the newest to the oldest. The oldest job alone then shows whether that work is still needed, also after an
 * interruption.
 */
import { type KeyValueEntry, limits, type TransactionCommand } from "@aspenjs/kv";
import { scanPages, type WaitOptions } from "@aspenjs/store-kit";
import { readLifetime } from "@aspenjs/store-kit/internal";
import { transaction, wholeEntry } from "@aspenjs/store-kit/internal/primitives";
import { readLogTime, spanOf } from "../queue-counts.ts";
import { exists, isUnchanged } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { writeAll } from "./bulk.ts";
import { keptPlaceOf, keptRemoval, type KeptState } from "./retention.ts";

/** A kept job is not rewritten if it already expires within this time of the moment that the age limit demands. */
const TOLERANCE_MS = 2_000;

/**
 * Gives the kept jobs of one state the lifetime that `ageMs` demands, unless the oldest job has it already.
 * @returns the milliseconds until the oldest job expires, after which the caller should call this again
 */
export async function applyAge(
  queue: AnyQueue,
  state: KeptState,
  ageMs: number,
  options: WaitOptions,
): Promise<number> {
  const { store } = queue.context;
  const range = spanOf(`${queue.keys.prefix}${state}/`);
  const page = await store.scan({ range, limit: 1, keysOnly: true }, options);
  const [oldest] = page.entries;
  if (oldest === undefined) return Infinity;
  const life = await readLifetime(store, oldest, page, options);
  // The oldest job has expired since the scan, so the caller should call again at once.
  if (life === undefined) return 0;
  const { ttlMs, remainingMs } = life;
  if (ttlMs === ageMs) return remainingMs;
  let logTimeMs = await readLogTime(queue, options);
  const leftMsOf = ({ key }: KeyValueEntry): number => keptPlaceOf(queue, key).endedMs + ageMs - logTimeMs;
  if (Math.abs(leftMsOf(oldest) - remainingMs) <= TOLERANCE_MS) return remainingMs;
  for await (const { entries } of scanPages(store, { range, reverse: true }, options)) {
    logTimeMs = await readLogTime(queue, options);
    const commands: TransactionCommand[] = [];
    for (const listed of entries) {
      const leftMs = leftMsOf(listed);
      const entry = leftMs <= 0 ? undefined : await wholeEntry(store, listed, options);
      commands.push(entry === undefined ? keptRemoval(queue, listed) : renewal(queue, entry, leftMs));
      // The commands are sent after each large job, because a whole page of large jobs would not fit into memory.
      if (listed.blob !== undefined) await writeAll(queue, commands.splice(0), options);
    }
    await writeAll(queue, commands, options);
  }
  return Math.max(0, leftMsOf(oldest));
}

/**
 * Returns the transaction that rewrites a kept job with a new lifetime. If the job is the last one with its id, the key
 * that points to it has the same revision. That key is then rewritten too, so that the revisions stay equal.
 */
function renewal(queue: AnyQueue, { key, value, modRevision }: KeyValueEntry, leftMs: number): TransactionCommand {
  const lifetime = leftMs === Infinity ? {} : { ttlMs: Math.max(limits.leaseTtlMsMin, Math.ceil(leftMs)) };
  const { pointer, folder } = keptPlaceOf(queue, key);
  const point = transaction(
    [{ kind: "set", key: pointer, value: folder, ...lifetime }],
    [isUnchanged(pointer, modRevision)],
  );
  return transaction([{ kind: "set", key, value, ...lifetime }, point], [exists(key)]);
}
