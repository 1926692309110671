import { AspenError } from "@aspenjs/runtime";
import { transaction } from "@aspenjs/store-kit/internal/primitives";
import type { Draft } from "./draft.ts";

/**
 * Whether a transaction's function may have thrown only because it read keys at different moments, so that it must run
 * again (QT4). If this check itself fails, it returns `false`, because the function's error is the more useful one.
 */
export async function hasStaleReads(draft: Draft, signal: AbortSignal): Promise<boolean> {
  if (draft.isConsistent || draft.compares.length === 0) return false;
  return readsStillHold(draft, signal).then(
    (isSame) => !isSame,
    () => false,
  );
}

export async function readsStillHold({ context: { store }, compares }: Draft, signal: AbortSignal): Promise<boolean> {
  try {
    return (await store.write(transaction([], compares), { signal })).succeeded;
  } catch (error) {
    // A client with read-only access cannot send the transaction. It can still check single keys at one moment, but no
    // ranges.
    const reads = compares.flatMap((compare) => ("key" in compare && "number" in compare ? [compare] : []));
    if (!AspenError.isCode(error, "forbidden") || reads.length < compares.length) throw error;
    const { entries } = await store.getMulti({ keys: reads.map(({ key }) => key) }, { signal });
    return reads.every(({ number }, position) => (entries[position]?.modRevision ?? 0) === number);
  }
}
