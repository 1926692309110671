/**
 * The most frequent write: a `set` without a lifetime, of a key that has none. It has the same effect as through `KeyChanges`.
 * But it cannot be refused, so it needs no means to undo it, and the history takes the previous value straight from the table.
 */
import type { KeyChange, SetCommand, SetResult } from "@aspenjs/api";
import type { ChangeContext } from "./key-changes.ts";

/** @returns `undefined`, and changes nothing, if the command or the key needs the general rule */
export function applyPlainSet(command: SetCommand, context: ChangeContext): SetResult | undefined {
  const { key, value } = command;
  const { table, history } = context;
  if (history.copiesChanges !== true || command.returnPrevious === true) return undefined;
  if (command.ttlMs !== undefined || command.leaseId !== undefined) return undefined;
  const previous = table.peek === undefined ? table.get(key) : table.peek(key);
  if (previous?.leaseId !== undefined) return undefined;
  const revision = context.revision + 1;
  const createRevision = previous?.createRevision ?? revision;
  const entry = { key, value, createRevision, modRevision: revision, version: (previous?.version ?? 0) + 1 };
  const change: KeyChange = previous === undefined ? { kind: "put", entry } : { kind: "put", entry, previous };
  // The table may overwrite the previous value.
  history.record(revision, context.logTimeMs, [change]);
  table.put(entry);
  return { kind: "set", revision };
}
