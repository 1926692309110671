/**
 * Deletes a prefix of any size.
 *
 * AD1  A prefix that one command can delete is deleted atomically.
 * AD2  A key that exists at the start and is not written again is gone at the end. No key outside the prefix is touched.
 * AD3  The steps move forward only, and stop at the key that was the last at the start, so writers cannot prolong them
 *      by appending keys or by creating deleted ones again.
 */
import type { CallOptions, DeleteRangeCommand, DeleteResult, KeyRange, ScanRequest, ScanResult } from "@aspenjs/kv";
import { wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Keyspace } from "../pipeline/keyspace.ts";
import type { DeletePrefixOptions } from "./short-forms.ts";
import { callOptionsOf } from "./call-options.ts";

/** The keys deleted per step. It is far below the limit, because the nodes serve no other request during a step. */
const STEP_KEYS = 1_000;

/** Returns the number of deleted keys. */
export async function deletePrefix(keyspace: Keyspace, prefix: string, options?: DeletePrefixOptions): Promise<number> {
  if (prefix === "" && options?.all !== true) {
    throw wrongCall(
      "the empty prefix deletes every key, so it needs the option all",
      'deletePrefix("", { all: true })',
    );
  }
  const range = { kind: "prefix", prefix } as const;
  const call = { access: "write", keys: [], ranges: [range], options: callOptionsOf(options) } as const;
  return keyspace.run(call, (subOptions) => deleteAll(keyspace, range, subOptions));
}

async function deleteAll(keyspace: Keyspace, range: KeyRange, call: CallOptions | undefined): Promise<number> {
  const { store, pipeline, prefix } = keyspace;
  const atOnce = await deleteIfSmall(store, range, call);
  if (atOnce !== undefined) return atOnce.deletedCount;
  let deletedCount = 0;
  try {
    for await (const step of deleteInSteps(store, range, STEP_KEYS, call)) {
      deletedCount += step.deletedCount;
      // The deletion moves through the keys in ascending order (AD3). A call that the application has made since, on a
      // key up to `lastKey`, can therefore begin without waiting for the rest of the deletion.
      if (step.lastKey !== undefined) pipeline.releaseThrough?.(prefix + step.lastKey, call);
    }
    return deletedCount;
  } catch (error) {
    if (!(error instanceof AspenError) || deletedCount === 0) throw error;
    const message = `${error.message}; at least ${deletedCount} keys were deleted before, so repeat the call for the rest`;
    const details = { ...error.details, outcome: "unknown", deletedCount };
    throw new AspenError(error.code, message, { details, retryable: error.retryable, cause: error });
  }
}

type Deleted = Pick<DeleteResult, "revision" | "deletedCount">;

/** The part of a store that `deleteInSteps` needs. It leaves out values, so that a view with any value type fits. */
interface DeletingStore {
  write(command: DeleteRangeCommand, options?: CallOptions): Promise<Deleted>;
  scan(
    request: ScanRequest,
    options?: CallOptions,
  ): Promise<Omit<ScanResult, "entries"> & { readonly entries: readonly { readonly key: string }[] }>;
}

/**
 * The result of one step of a deletion. The first step deletes nothing, and has the revision at which the deletion
 * began.
 */
interface DeletionStep extends Deleted {
  readonly isLast: boolean;
  /** The highest key that this step has deleted. The first step, which deletes nothing, has none. */
  readonly lastKey?: string;
}

/**
 * Deletes a range in atomic steps, each taken only when the caller asks for the next. Every key that exists at the
 * start and is not written again is deleted (AD2). The steps stop at the key that was last at the start, so writers
 * cannot prolong them (AD3).
 */
export async function* deleteInSteps(
  store: DeletingStore,
  range: KeyRange,
  stepKeys: number,
  options?: CallOptions,
): AsyncGenerator<DeletionStep, void, void> {
  const {
    entries: [highest],
    revision,
  } = await store.scan({ range, limit: 1, reverse: true, keysOnly: true }, options);
  yield { revision, deletedCount: 0, isLast: highest === undefined };
  if (highest === undefined) return;
  const end = behind(highest.key);
  let start = range.kind === "prefix" ? range.prefix : range.start;
  let limit = stepKeys;
  for (;;) {
    const page = await store.scan({ range: { kind: "range", start, end }, limit, keysOnly: true }, options);
    const first = page.entries[0];
    const last = page.entries.at(-1);
    if (first === undefined || last === undefined) return;
    const result = await deleteIfSmall(store, { kind: "range", start: first.key, end: behind(last.key) }, options);
    // A range with too many keys is tried again with half as many. This ends, because a step of one key always fits.
    limit = result === undefined ? Math.ceil(page.entries.length / 2) : stepKeys;
    if (result === undefined) continue;
    yield {
      revision: result.revision,
      deletedCount: result.deletedCount,
      isLast: !page.isTruncated,
      lastKey: last.key,
    };
    if (!page.isTruncated) return;
    start = behind(last.key);
  }
}

/**
 * Deletes the range with one command. If it has too many keys for that, deletes nothing and returns `undefined`. The
 * caller has checked that an empty prefix is meant.
 */
async function deleteIfSmall(
  store: DeletingStore,
  range: KeyRange,
  options: CallOptions | undefined,
): Promise<Deleted | undefined> {
  try {
    return await store.write({ kind: "deleteRange", range, all: true }, options);
  } catch (error) {
    if (AspenError.isCode(error, "batch_too_large")) return undefined;
    throw error;
  }
}

/** Returns the smallest possible key that sorts after `key`. */
function behind(key: string): string {
  return `${key}\u0000`;
}
