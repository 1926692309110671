/** Rescues the jobs that were suspended in the memory of a dead worker. See `jobs/suspensions.ts`. */
import { entriesUnder, transaction } from "@aspenjs/store-kit/internal/primitives";
import { isFull } from "../full-store.ts";
import { changeAll, writeAll } from "../jobs/bulk.ts";
import { readSuspensions, suspensionOf, withSuspension } from "../jobs/suspensions.ts";
import { readLogTime } from "../queue-counts.ts";
import { isAbsent, isUnchanged, NO_BYTES, prefixRange } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { snoozed } from "./outcomes.ts";

/**
 * Moves the suspended jobs of a dead worker into the wait queue, as that worker would have done. The jobs lose no
 * attempt (QW7).
 */
export async function rescueSuspended(queue: AnyQueue, worker: string, signal: AbortSignal): Promise<void> {
  const { context, keys } = queue;
  const options = { signal };
  const prefix = `${keys.active}${worker}/`;
  const isDead = isAbsent(keys.workers + worker);
  for (;;) {
    const records = await readSuspensions(queue, prefix, options);
    if (records.size === 0 || (await context.store.get({ key: isDead.key }, options)).entry !== undefined) return;
    const wakes = new Set((await entriesUnder(context.store, keys.wakes, options)).map(({ key }) => key));
    const logOffsetMs = (await readLogTime(queue, options)) - context.clock.nowMs();
    const rewritable = new Set<string>();
    await changeAll(queue, prefixRange(prefix), options, (found) => {
      const { id, entry, header, payload, suspensionRecord } = withSuspension(found, records.get(found.entry.key));
      if (suspensionRecord === undefined || payload === NO_BYTES) return undefined;
      rewritable.add(suspensionRecord.key);
      const { used = 0, earlyReturns = 0, isSnoozed, suspension } = header;
      const { dueMs } = suspensionOf(suspensionRecord);
      const notices = keys.wakesOf(entry.key);
      const at = Math.floor(context.clock.wallMs());
      const change =
        dueMs === undefined || wakes.has(notices[1])
          ? { delayMs: 0, asleep: undefined, earlyReturns: earlyReturns + 1 }
          : {
              delayMs: Math.max(0, Math.ceil(dueMs - logOffsetMs - context.clock.nowMs())),
              isSnoozed,
              suspension: suspension && { ...suspension, at },
            };
      const { steps } = snoozed(queue, { id, key: entry.key, header, payload, number: used + 1 }, change, at);
      return transaction(
        [...steps, ...[suspensionRecord.key, ...notices].map((key) => ({ kind: "delete", key }) as const)],
        [
          isDead,
          isUnchanged(entry.key, entry.modRevision),
          isUnchanged(suspensionRecord.key, suspensionRecord.modRevision),
        ],
      );
    }).catch((error: unknown) => {
      if (!isFull(error)) throw error;
      rewritable.clear();
    });
    // This deletes the records whose jobs are gone or cannot be rewritten, and the caller then treats those jobs as
    // crashed. If a job's transaction has only failed its conditions, for example because its worker briefly registered
    // again, the record stays and the loop tries again.
    const left = [...records.values()].filter(({ key }) => !rewritable.has(key));
    const deletions = left.map(({ key, modRevision }) =>
      transaction([{ kind: "delete", key }], [isDead, isUnchanged(key, modRevision)]),
    );
    await writeAll(queue, deletions, options);
  }
}
