/**
 * A fast path for the most frequent write: a `set` with no option but a time to live. It has the same effect as the
 * general path through `KeyChanges`. But it cannot be refused, so it needs no means to undo it, and the history takes
 * the previous value straight from the table.
 */
import type { KeyChange, SetCommand, SetResult } from "@aspenjs/kv";
import { KeyLeases } from "../leases/key-leases.ts";
import { entryOf, type ChangeContext } from "./key-changes.ts";

/** Applies a simple `set`. Returns `undefined`, and changes nothing, if the command needs the general path. */
export function applyPlainSet(command: SetCommand, context: ChangeContext): SetResult | undefined {
  const { key, value, ttlMs } = command;
  const { table, history } = context;
  if (history.copiesChanges !== true || command.returnPrevious === true) return undefined;
  if (command.leaseId !== undefined || command.keepLifetime === true) return undefined;
  const leases = new KeyLeases(context);
  // Without the expiry index, a time to live needs the general path, because a full lease table would refuse the write.
  if (ttlMs !== undefined && !leases.isIndexed) return undefined;
  const leaseId = ttlMs === undefined ? undefined : leases.takeNumber();
  const previous = table.peek === undefined ? table.get(key) : table.peek(key);
  const revision = context.revision + 1;
  const createRevision = previous?.createRevision ?? revision;
  const entry = entryOf(key, value, createRevision, revision, (previous?.version ?? 0) + 1, leaseId);
  const change: KeyChange = previous === undefined ? { kind: "put", entry } : { kind: "put", entry, previous };
  // The history is written before the table, because `previous` may be a view of memory that `put` overwrites.
  history.record(revision, context.logTimeMs, [change]);
  // The key is written before its leases change, because a table is fastest at the key that it has read last.
  table.put(entry);
  leases.release(previous);
  if (leaseId !== undefined && ttlMs !== undefined) leases.addToIndex(leaseId, ttlMs);
  leases.keep();
  return { kind: "set", revision };
}
