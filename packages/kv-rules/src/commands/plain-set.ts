/**
 * A fast path for the most frequent write: a `set` with no option but a time to live. It has the same effect as the
 * general path through `KeyChanges`. But it cannot be refused, so it needs no means to undo it, and the history takes
 * the previous value straight from the table.
 */
import type { KeyChange, SetCommand, SetResult } from "@aspenjs/kv";
import { deadlineOf } from "../expiry/live-keys.ts";
import { expiryAfter } from "../leases/key-leases.ts";
import { entryOf, type ChangeContext } from "./key-changes.ts";

/** Applies a simple `set`. Returns `undefined`, and changes nothing, if the command needs the general path. */
export function applyPlainSet(command: SetCommand, context: ChangeContext): SetResult | undefined {
  const { key, value, ttlMs } = command;
  const { table, history, logTimeMs } = context;
  if (history.copiesChanges !== true || context.hasDeadlines !== true || command.returnPrevious === true) {
    return undefined;
  }
  if (command.leaseId !== undefined || command.keepLifetime === true) return undefined;
  const previous = table.peek === undefined ? table.get(key) : table.peek(key);
  if (previous?.leaseId !== undefined || deadlineOf(previous) <= logTimeMs) return undefined;
  const lifetime = ttlMs === undefined ? undefined : { expiry: expiryAfter(ttlMs, logTimeMs) };
  const revision = context.revision + 1;
  const createRevision = previous?.createRevision ?? revision;
  const entry = entryOf(key, value, createRevision, revision, (previous?.version ?? 0) + 1, lifetime);
  const change: KeyChange = previous === undefined ? { kind: "put", entry } : { kind: "put", entry, previous };
  // The history is written before the table, because `previous` may be a view of memory that `put` overwrites.
  history.record(revision, logTimeMs, [change]);
  table.put(entry);
  return { kind: "set", revision };
}
