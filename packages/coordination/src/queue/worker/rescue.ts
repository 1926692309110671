/**
 * Returns the jobs of workers whose leases have ended to their places in line.
 *
 * Invariants
 * QR1  Jobs leave a worker only when its key is gone, and from then on the worker can change nothing (QS1).
 */
import { limits } from "@aspenjs/api";
import type { Context } from "../../context.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import { follow } from "../follow.ts";
import { firstEntries } from "../queue-counts.ts";
import { isAbsent, prefixRange, type QueueKeys } from "../queue-keys.ts";

interface Subject {
  readonly context: Context;
  readonly keys: QueueKeys;
}

/** Runs until the signal aborts, and rejects then. */
export function rescueJobs(subject: Subject, signal: AbortSignal): Promise<void> {
  const { context, keys } = subject;
  const { store } = context;
  const filter = prefixRange(keys.workers);
  return follow(context, signal, {
    read: async () => {
      // A worker that is not on this page costs a transaction that changes nothing.
      const { entries, revision } = await store.scan(
        { range: filter, limit: limits.scanLimitMax, keysOnly: true },
        { signal },
      );
      const live = new Set(entries.map(({ key }) => key));
      for (const { name } of await firstEntries(store, keys.active, { signal })) {
        if (!live.has(keys.workers + name)) await rescue(subject, name, signal);
      }
      return { filter, fromRevision: revision + 1 };
    },
    onBatch: async ({ changes }) => {
      for (const change of changes) {
        if (change.kind !== "delete") continue;
        const worker = change.key.slice(keys.workers.length);
        const range = prefixRange(`${keys.active}${worker}/`);
        // Most workers leave without jobs, and a read costs less than a write.
        const { count } = await store.scan({ range, limit: 1, keysOnly: true }, { signal });
        if (count > 0) await rescue(subject, worker, signal);
      }
      return undefined;
    },
  });
}

async function rescue({ context, keys }: Subject, worker: string, signal: AbortSignal): Promise<void> {
  const from = `${keys.active}${worker}/`;
  const move = { kind: "move", from, to: keys.waiting, limit: 1_000, keysOnly: true } as const;
  for (;;) {
    const [result] = (await context.store.write(transaction([move], [isAbsent(keys.workers + worker)]), { signal }))
      .results;
    if (result?.kind !== "move" || !result.isTruncated) return;
  }
}
