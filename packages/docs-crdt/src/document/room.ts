import { tryDecode } from "@aspenjs/codec/internal";
import { decodeEntry } from "../entries/entry.ts";
import { listValues, readValue } from "./queries.ts";
import type { Replica } from "./replica.ts";

/** Whether the change deletes a value that this replica has, and so frees space. Other deletions only add an entry. */
export function deletesValue({ set }: Replica, kind: string, key: string): boolean {
  if (kind === "delete") return readValue(set, key) !== undefined;
  return kind === "deletePrefix" && listValues(set, { prefix: key, limit: 1 }).length > 0;
}

/**
 * Accepts entries as `Replica.accept` does, if `admit` finds room for them. If `admit` throws, only the entries that
 * remove something are accepted, and its error is thrown if there are others.
 */
export function acceptWithinRoom(
  replica: Replica,
  entries: readonly Uint8Array[],
  admit: (byteLength: number) => void,
): number {
  try {
    if (entries.length > 0) admit(entries.reduce((sum, { byteLength }) => sum + byteLength, 0));
  } catch (refusal) {
    const removals = entries.filter((bytes) => isRemoval(replica, bytes));
    const accepted = replica.accept(removals);
    if (removals.length === entries.length) return accepted;
    // The error can be dropped here, because the replica remembers a failed flush and throws at its next use.
    replica.flush().catch(() => {});
    throw refusal;
  }
  return replica.accept(entries);
}

/**
 * Whether an entry is accepted even when the storage is full. A revocation always is: only the owner can sign one, and
 * it may be what stops the author who fills the disk.
 */
function isRemoval(replica: Replica, bytes: Uint8Array): boolean {
  const entry = tryDecode(decodeEntry, bytes)?.entry;
  if (entry === undefined) return false;
  return entry.content.kind === "revoke" || deletesValue(replica, entry.content.kind, entry.key);
}
