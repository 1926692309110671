/** Reads the changes of a key from the history that the cluster keeps for watches. */
import { limits, type KeyChange, type Revision } from "@aspenjs/kv";
import { assertUserKey } from "@aspenjs/kv/internal";
import type { Checked, CheckedEntry, CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";

export interface PastChange {
  readonly revision: Revision;
  readonly change: Checked<KeyChange>;
}

export interface KeyHistory {
  /** The changes of the key that the cluster still keeps, oldest first. */
  readonly changes: readonly PastChange[];
  /** The first revision that the cluster's history covers. Earlier changes of all keys have been discarded. */
  readonly firstRevision: Revision;
  /** The newest revision when the history was read. */
  readonly revision: Revision;
  readonly current: CheckedEntry | undefined;
}

/** How often the read is tried, because the cluster may discard more of its history between two attempts. */
const ATTEMPTS_MAX = 5;

export async function readKeyHistory(store: CheckedStore, key: string, signal: AbortSignal): Promise<KeyHistory> {
  const { entry: current, revision } = await store.get({ key, omitLargeValues: true });
  let fromRevision = 1;
  for (let attempt = 1; ; attempt += 1) {
    try {
      const changes = await changesOf(store, { key, fromRevision, throughRevision: revision, signal });
      return { changes, firstRevision: fromRevision, revision, current };
    } catch (error) {
      if (!AspenError.isCode(error, "compacted") || attempt === ATTEMPTS_MAX) throw error;
      fromRevision = Number(error.details["firstRevision"]);
    }
  }
}

/**
 * Returns the key's entry as it was at a revision, or `undefined` if the key did not exist then. The store cannot read
 * old revisions, so this takes the previous value from the key's first change after that revision.
 * @throws AspenError `compacted` if the cluster no longer keeps the history since then
 */
export async function readPastEntry(
  store: CheckedStore,
  { key, revision }: { readonly key: string; readonly revision: Revision },
  signal: AbortSignal,
): Promise<CheckedEntry | undefined> {
  assertUserKey(key);
  // At log time 0, the scan also finds a key that has expired. The history has no change for it until it is deleted.
  const ofKey = { kind: "range", start: key, end: `${key}\u0000` } as const;
  const newest = await store.scan({ range: ofKey, logTimeMs: 0, omitLargeValues: true });
  const [stored] = newest.entries;
  if (revision > newest.revision) {
    throw new AspenError("not_found", `revision ${revision} does not exist yet; the newest is ${newest.revision}`);
  }
  if (stored !== undefined && stored.modRevision <= revision) return stored;
  const range = { key, fromRevision: revision + 1, throughRevision: newest.revision, signal };
  const [next] = await changesOf(store, range).catch((error: unknown) => {
    if (!AspenError.isCode(error, "compacted")) throw error;
    const oldest = Number(error.details["firstRevision"]) - 1;
    const message = `the state at revision ${revision} is no longer kept; the oldest that can be read is ${oldest}`;
    throw new AspenError("compacted", message, { details: error.details });
  });
  // The key has not changed since that revision and does not exist now, so it did not exist then either.
  if (next === undefined) return undefined;
  const { change } = next;
  if (change.previous !== undefined) return change.previous;
  if (change.kind === "put" && change.entry.createRevision === change.entry.modRevision) return undefined;
  throw new AspenError("compacted", `the value at revision ${revision} was too large to be kept in the history`);
}

interface ChangeRange {
  readonly key: string;
  readonly fromRevision: Revision;
  readonly throughRevision: Revision;
  readonly signal: AbortSignal;
}

async function changesOf(
  store: CheckedStore,
  { key, fromRevision, throughRevision, signal }: ChangeRange,
): Promise<readonly PastChange[]> {
  const changes: PastChange[] = [];
  if (fromRevision > throughRevision) return changes;
  const request = {
    filter: { kind: "key", key },
    fromRevision,
    withPrevious: true,
    // Progress reports show that the watch has reached `throughRevision`, even if the key did not change there.
    progressEveryMs: limits.watchProgressMsMin,
  } as const;
  await using batches = await store.watch(request, { signal });
  for await (const batch of batches) {
    if (batch.revision > throughRevision) break;
    for (const change of batch.changes) changes.push({ revision: batch.revision, change });
    if (batch.revision === throughRevision) break;
  }
  return changes;
}
