import { compareKeys, type KeyChange, type Revision } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import type { ChangeContext } from "../commands/key-changes.ts";
import { deadlineOf, LiveKeys, withoutOwnLease } from "./live-keys.ts";

/**
 * Deletes those of the keys that have expired, in one revision (AX2). It stops before the history would drop their values,
 * which scans at one revision need.
 * @returns the store's revision, and the keys that it has not reached
 */
export function expireKeys(
  keys: readonly string[],
  { table, history, revision, logTimeMs, hasDeadlines }: ChangeContext,
): { readonly revision: Revision; readonly rest: readonly string[] } {
  const { expiredByMs } = new LiveKeys(table, logTimeMs, hasDeadlines);
  const changes: KeyChange[] = [];
  let byteLength = 0;
  let doneCount = 0;
  for (const key of keys) {
    const stored = table.get(key);
    if (stored !== undefined && deadlineOf(stored) <= expiredByMs) {
      byteLength += utf8ByteLength(key) + stored.value.byteLength;
      if (changes.length > 0 && byteLength > (history.previousBytesMax ?? Infinity)) break;
      table.delete(key);
      changes.push({ kind: "delete", key, previous: withoutOwnLease(stored) });
    }
    doneCount += 1;
  }
  if (changes.length === 0) return { revision, rest: [] };
  changes.sort((left, right) => compareKeys(changedKey(left), changedKey(right)));
  history.record(revision + 1, logTimeMs, changes);
  return { revision: revision + 1, rest: keys.slice(doneCount) };
}
