/**
 * Moves the jobs of workers whose leases have ended back to their places in the queue. Every worker does this for the
 * others.
 *
 * Invariants
 * QR1  A job is rescued only while the key of its worker is gone, and that worker can change nothing until it has read
 *      which jobs it still has (QS2).
 */
import { limits } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { backOff, transaction } from "@aspenjs/store-kit/internal/primitives";
import { follow } from "../follow.ts";
import { suspensionKeyOf, suspensionsPrefix } from "../jobs/suspensions.ts";
import { countKeys, firstEntries } from "../queue-counts.ts";
import { isAbsent, isEmpty, prefixRange } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { rescueSuspended } from "./rescue-suspended.ts";
import type { WorkerKeys } from "./worker-keys.ts";
import { poolOf } from "./worker-pool.ts";

/**
 * Watches the keys of all workers, and moves the jobs of those that disappear back to the queue. It also tells this
 * worker of changes to its own key. It runs until the signal aborts, and then rejects.
 */
export function rescueJobs(queue: AnyQueue, own: WorkerKeys, signal: AbortSignal): Promise<void> {
  const { context, keys } = queue;
  const { store } = context;
  const filter = prefixRange(keys.workers);
  const folders = [keys.active, suspensionsPrefix(keys)];
  return follow(context, signal, {
    read: async () => {
      // One page of workers is enough. A live worker beyond it is taken for dead, but the transaction that would move
      // its jobs checks its key, and changes nothing.
      const { entries, revision } = await store.scan(
        { range: filter, limit: limits.scanLimitMax, keysOnly: true },
        { signal },
      );
      own.noteChange(entries.find(({ key }) => key === own.key)?.modRevision ?? revision);
      const live = new Set(entries.map(({ key }) => key));
      const holders = await Promise.all(folders.map((folder) => firstEntries(store, folder, { signal })));
      for (const name of new Set(holders.flat().map((holder) => holder.name))) {
        if (!live.has(keys.workers + name)) await rescue(queue, name, revision, signal);
      }
      return { key: keys.workers, revision };
    },
    onChanges: async (changes, revision) => {
      for (const change of changes) {
        if (changedKey(change) === own.key) own.noteChange(revision);
        if (change.kind !== "delete") continue;
        const worker = change.key.slice(keys.workers.length);
        // The jobs are counted first, because most workers leave without any and a read costs less than a write.
        const counts = await Promise.all(
          folders.map((folder) => countKeys(store, prefixRange(`${folder}${worker}/`), { signal })),
        );
        if (counts.some((count) => count > 0)) await rescue(queue, worker, revision, signal);
      }
    },
  });
}

async function rescue(queue: AnyQueue, worker: string, revision: number, signal: AbortSignal): Promise<void> {
  const { context, keys } = queue;
  poolOf(context).workers.get(worker)?.noteChange(revision);
  // Wait if the worker belongs to this client. Such a worker is not dead: the whole process was paused, and the worker
  // is about to register again.
  for (let count = 0; poolOf(context).workers.get(worker)?.isStale === true; count += 1) {
    throwIfAborted(signal);
    await backOff(context, count, signal);
  }
  await rescueSuspended(queue, worker, signal);
  const from = `${keys.active}${worker}/`;
  const move = { kind: "move", from, to: keys.waiting, limit: 1_000, keysOnly: true } as const;
  const conditions = [isAbsent(keys.workers + worker), isEmpty(suspensionKeyOf(keys, from))];
  for (;;) {
    const [result] = (await context.store.write(transaction([move], conditions), { signal })).results;
    if (result?.kind !== "move" || !result.isTruncated) return;
  }
}
