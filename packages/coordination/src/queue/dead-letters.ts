import { limits, type KeyValueEntry } from "@aspenjs/api";
import { blobReaderOf, prefixEnd, STAMP_LENGTH, withWholeValues } from "@aspenjs/api/internal";
import { scanAll } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { assertInteger, assertOptions } from "../arguments.ts";
import type { Context } from "../context.ts";
import { unescapeName } from "../names.ts";
import type { WaitOptions } from "../signals.ts";
import { transaction } from "../transactions/write-batcher.ts";
import { wholeEntry } from "../whole-entry.ts";
import { exists, isEmpty, prefixRange } from "./queue-keys.ts";
import type { QueueParts } from "./queue-parts.ts";
import type { DeadJob, DeadLetters } from "./queue.ts";
import { jobOf, type StoredJob } from "./stored-job.ts";

const LIST_LIMIT_DEFAULT = 100;

export function createDeadLetters<Job>(parts: QueueParts<Job>): DeadLetters<Job> {
  const { context, keys } = parts;
  return {
    list: async (options = {}) => {
      assertOptions(options, ["limit", "after", "signal"]);
      const { limit = LIST_LIMIT_DEFAULT, after, ...call } = options;
      assertInteger("the limit", limit, 1, limits.scanLimitMax);
      const start = after === undefined ? keys.dead : (prefixEnd(keys.deadPrefix(after)) ?? "");
      const range = { kind: "range", start, end: prefixEnd(keys.dead) ?? "" } as const;
      const jobs: DeadJob<Job>[] = [];
      for await (const entry of scanAll(
        context.store,
        { range, pageEntries: Math.min(limit + 1, limits.scanLimitMax) },
        call,
      )) {
        const id = unescapeName(entry.key.slice(keys.dead.length, -STAMP_LENGTH - 1));
        // An id may have died several times. A page has all its jobs, because the next one starts behind the id.
        if (jobs.length >= limit && id !== jobs.at(-1)?.id) break;
        jobs.push(await deadJob(parts, id, entry, call));
      }
      return jobs;
    },
    retry: (id, options) => retry(parts, id, options),
    remove: async (id, options) => {
      assertOptions(options, ["signal"]);
      const range = prefixRange(keys.deadPrefix(id));
      return (await context.store.write({ kind: "deleteRange", range }, options)).deletedCount > 0;
    },
  };
}

export async function readJob(
  { context: { store } }: { readonly context: Pick<Context, "store"> },
  entry: KeyValueEntry,
  options: WaitOptions | undefined,
): Promise<StoredJob> {
  const readBlob = blobReaderOf(store);
  const [whole] =
    readBlob === undefined
      ? [await wholeEntry(store, entry, options)]
      : await withWholeValues([entry], readBlob, options);
  if (whole === undefined) throw new AspenError("not_found", "the job was removed while it was read");
  return jobOf(whole.value);
}

async function deadJob<Job>(
  parts: QueueParts<Job>,
  id: string,
  entry: KeyValueEntry,
  options: WaitOptions,
): Promise<DeadJob<Job>> {
  let stored: StoredJob | undefined;
  let job: Job | undefined;
  let problem = "";
  try {
    stored = await readJob(parts, entry, options);
    job = parts.codec.decode(stored.payload);
  } catch (error) {
    if (stored === undefined && !isLost(error)) throw error;
    problem = String(error);
  }
  const { used = 0, error = problem, at = 0 } = stored?.header ?? {};
  return { id, job, attempts: used, error, failedAtMs: at };
}

/** Whether the content of a large job is gone or damaged. */
export function isLost(error: unknown): boolean {
  return AspenError.isCode(error, "not_found") || AspenError.isCode(error, "corrupt");
}

async function retry<Job>(parts: QueueParts<Job>, id: string, options: WaitOptions | undefined): Promise<boolean> {
  assertOptions(options, ["signal"]);
  const { context, keys } = parts;
  const [entry] = (await context.store.scan({ range: prefixRange(keys.deadPrefix(id)), limit: 1 }, options)).entries;
  if (entry === undefined) return false;
  const { header, payload } = await readJob(parts, entry, options);
  const { at: _at, used: _used, error: _error, delayMs: _delayMs, runAt: _runAt, ...settings } = header;
  const steps = [{ kind: "delete", key: entry.key } as const, ...parts.storeJob({ ...settings, id }, payload).steps];
  const ifFree = transaction(steps, [isEmpty(keys.idPrefix(id))]);
  const [result] = (await context.store.write(transaction([ifFree], [exists(entry.key)]), options)).results;
  if (result?.kind !== "transaction") return false;
  if (result.succeeded) return true;
  throw new AspenError("conflict", "another job with this id waits or runs; retry the dead one when that has ended", {
    details: { id, outcome: "not_applied" },
  });
}
