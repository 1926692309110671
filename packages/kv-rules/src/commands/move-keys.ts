/**
 * The transaction steps `append` and `move`, on which queues are built. `append` creates a key that ends with a
 * "stamp", which sorts by the time at which the key is due. Keys that differ only in their stamps form a "line". `move`
 * renames or deletes the first keys under a prefix.
 */
import {
  limits,
  type AppendResult,
  type AppendStep,
  type KeyValueEntry,
  type MoveResult,
  type MoveStep,
} from "@aspenjs/kv";
import { BEHIND_STAMPS, formatStamp, STAMP_LENGTH, stampOf } from "@aspenjs/kv/internal";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { userKeyBounds } from "../keys/key-bounds.ts";
import { NAMES_ASCENDING } from "../keys/key-value-table.ts";
import type { ChangeContext, KeyChanges, Refused } from "./key-changes.ts";
import { RESULT_TOO_LARGE } from "./key-deletion.ts";

const NO_VALUE = new Uint8Array();
const KEY_TOO_LARGE: Refused = { kind: "refused", reason: "keyTooLarge" };
const TOO_MANY_KEYS: Refused = { kind: "refused", reason: "tooManyKeys" };

export function appendKey(
  { prefix, value, delayMs = 0, leaseId }: AppendStep,
  changes: KeyChanges,
  { logTimeMs, revision }: ChangeContext,
): AppendResult | Refused {
  const dueMs = Math.floor(logTimeMs) + delayMs;
  const key = prefix + formatStamp({ dueMs, revision: revision + 1, position: changes.appendedCount });
  if (utf8ByteLength(prefix) + STAMP_LENGTH > limits.keyBytesMax) return KEY_TOO_LARGE;
  changes.appendedCount += 1;
  const outcome = changes.set(key, value, leaseId === undefined ? {} : { leaseId });
  return outcome.kind === "refused" ? outcome : { kind: "append", key };
}

export function moveKeys(step: MoveStep, changes: KeyChanges, context: ChangeContext): MoveResult | Refused {
  const { from, to, limit, keysOnly } = step;
  const front = findFront(step, changes, context);
  if (front === undefined) return TOO_MANY_KEYS;
  const entries: KeyValueEntry[] = [];
  for (const key of front.keys.slice(0, limit)) {
    const newKey = to === undefined ? key : to + key.slice(from.length);
    if (utf8ByteLength(newKey) > limits.keyBytesMax) return KEY_TOO_LARGE;
    const previous = changes.keys.get(key);
    assert(previous !== undefined, "a move changes no key that it has yet to take");
    // Values count towards the result's limit even if they are not returned, because the command holds them in memory.
    if (!changes.addToResult({ key: newKey, value: previous.value })) {
      // Refuse the command if not even one key fits: its other steps may rely on this step taking a key whenever there
      // is one.
      if (entries.length === 0) return RESULT_TOO_LARGE;
      break;
    }
    if (to === undefined) changes.delete(key);
    const entry = to === undefined ? previous : changes.rename(previous, newKey);
    entries.push(keysOnly === true ? { ...entry, value: NO_VALUE } : entry);
  }
  changes.rangedKeyCount += entries.length;
  if (changes.rangedKeyCount > limits.changedKeysMax) return TOO_MANY_KEYS;
  const { keys, nextDueMs } = front;
  const logTimeMs = Math.floor(context.logTimeMs);
  const result = { kind: "move", entries, isTruncated: entries.length < keys.length, logTimeMs } as const;
  return nextDueMs === undefined ? result : { ...result, nextDueMs };
}

function dueMsOf(key: string, from: string): number | undefined {
  return key.length - from.length < STAMP_LENGTH ? undefined : stampOf(key)?.dueMs;
}

interface Front {
  /**
   * The first keys that may be taken. There is one more than the step's limit if more exist, which shows the
   * truncation.
   */
  readonly keys: readonly string[];
  readonly nextDueMs: number | undefined;
}

/**
 * Finds the first keys that a `move` may take. Keys that differ only in their timestamp suffix form a "line", and sort
 * by their due times. So at the first key that is not due, the search jumps past the rest of that line.
 * @returns `undefined` if the command has skipped too many lines
 */
function findFront(
  { from, limit, isDueOnly }: MoveStep,
  changes: KeyChanges,
  context: ChangeContext,
): Front | undefined {
  const keys: string[] = [];
  let nextDueMs: number | undefined;
  let bounds = userKeyBounds({ kind: "prefix", prefix: from });
  while (bounds !== undefined) {
    const searched = bounds;
    bounds = undefined;
    for (const { key } of changes.keys.entriesIn(searched, NAMES_ASCENDING, limit + 1 - keys.length)) {
      const dueMs = isDueOnly === true ? dueMsOf(key, from) : undefined;
      if (dueMs === undefined || dueMs <= context.logTimeMs) {
        keys.push(key);
        continue;
      }
      nextDueMs = Math.min(dueMs, nextDueMs ?? dueMs);
      changes.passedLineCount += 1;
      if (changes.passedLineCount > limits.changedKeysMax) return undefined;
      bounds = { lower: key.slice(0, -STAMP_LENGTH) + BEHIND_STAMPS, upper: searched.upper };
      break;
    }
  }
  return { keys, nextDueMs };
}
