import { compareKeys, limits, type DeleteRangeCommand, type KeyValueEntry } from "@aspenjs/kv";
import { userKeyBounds } from "../keys/key-bounds.ts";
import { NAMES_ASCENDING } from "../keys/key-value-table.ts";
import type { KeyChanges, Refused } from "./key-changes.ts";

export type DeleteOutcome =
  | { readonly kind: "delete"; readonly deletedCount: number; readonly previous?: readonly KeyValueEntry[] }
  | Refused;

export const RESULT_TOO_LARGE: Refused = { kind: "refused", reason: "resultTooLarge" };

/** Deletes the keys that exist. If their previous entries are wanted, it returns them in key order. */
export function deleteKeys(
  keys: readonly string[],
  isPreviousWanted: boolean | undefined,
  changes: KeyChanges,
): DeleteOutcome {
  const previous: KeyValueEntry[] = [];
  let deletedCount = 0;
  for (const key of keys) {
    const entry = changes.delete(key);
    if (entry === undefined) continue;
    deletedCount += 1;
    if (isPreviousWanted !== true) continue;
    if (!changes.addToResult(entry)) return RESULT_TOO_LARGE;
    previous.push(entry);
  }
  if (isPreviousWanted !== true) return { kind: "delete", deletedCount };
  return { kind: "delete", deletedCount, previous: previous.sort((left, right) => compareKeys(left.key, right.key)) };
}

export function deleteRange({ range, returnPrevious }: DeleteRangeCommand, changes: KeyChanges): DeleteOutcome {
  const bounds = userKeyBounds(range);
  if (bounds === undefined) return deleteKeys([], returnPrevious, changes);
  const room = limits.changedKeysMax - changes.rangedKeyCount;
  const keys = Array.from(changes.keys.entriesIn(bounds, NAMES_ASCENDING, room + 1), ({ key }) => key);
  if (keys.length > room) return { kind: "refused", reason: "tooManyKeys" };
  changes.rangedKeyCount += keys.length;
  return deleteKeys(keys, returnPrevious, changes);
}
