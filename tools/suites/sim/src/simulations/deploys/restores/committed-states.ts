/**
 * The states that the keys of clients have had. They are read from the tables of the nodes after each applied entry, so
 * they depend neither on the history of changes nor on anything at the destination.
 */
import { hash } from "node:crypto";
import type { KeyValueEntry, LeaseId, Revision } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { BackupLease } from "@aspenjs/protocol";

/** The states form a tree, because a restored cluster or a copied volume continues an earlier state. */
export interface CommittedState {
  readonly previous: CommittedState | undefined;
  /** The revision that has made this state. */
  readonly revision: Revision;
  /** When the first node applied that revision. */
  readonly atMs: number;
  readonly entries: readonly KeyValueEntry[];
  /** The leases to which the entries are bound. */
  readonly leases: ReadonlyMap<LeaseId, BackupLease | undefined>;
  /** Equal for states whose entries are equal in all fields. */
  readonly digest: string;
}

const writes = new WeakMap<KeyValueEntry, string>();

export function emptyState(): CommittedState {
  return { previous: undefined, revision: 0, atMs: 0, entries: [], leases: new Map(), digest: digestOf([]) };
}

export function clientEntries(entries: readonly KeyValueEntry[]): readonly KeyValueEntry[] {
  return entries.filter(({ key }) => !key.startsWith(SYSTEM_KEY_PREFIX));
}

/** @param entries in the order of their keys */
export function digestOf(entries: readonly KeyValueEntry[]): string {
  return hash("sha256", entries.map(lineOf).join("\n"));
}

function lineOf(entry: KeyValueEntry): string {
  return `${writeOf(entry)} ${lifetimeOf(entry)}`;
}

function writeOf(entry: KeyValueEntry): string {
  const { key, value, createRevision, modRevision, version } = entry;
  return writes.getOrInsertComputed(entry, () =>
    [key, createRevision, modRevision, version, hash("sha256", value)].join(),
  );
}

function lifetimeOf({ leaseId, expiry }: KeyValueEntry): string {
  return expiry === undefined ? `lease ${leaseId}` : `${expiry.ttlMs} ms until ${expiry.deadlineMs}`;
}

/**
 * Whether a restore that ends at this log time has brought back the state. It may leave out keys that have expired by then.
 * A key that is stored with both a lease and a deadline comes back with the one that the write level of its file calls for.
 */
export function isRestoredAs(state: CommittedState, restored: readonly KeyValueEntry[], logTimeMs: number): boolean {
  const byKey = new Map(restored.map((entry) => [entry.key, entry]));
  const hasAll = state.entries.every((entry) => {
    const found = byKey.get(entry.key);
    if (found === undefined) return (entry.expiry?.deadlineMs ?? Infinity) <= logTimeMs;
    byKey.delete(entry.key);
    const hasItsLease = found.expiry === undefined && found.leaseId !== undefined && found.leaseId === entry.leaseId;
    return writeOf(found) === writeOf(entry) && (hasItsLease || lifetimeOf(found) === lifetimeOf(entry));
  });
  return hasAll && byKey.size === 0;
}

/** Returns a state and those before it, with the newest first. */
export function pathOf(newest: CommittedState): readonly CommittedState[] {
  const path: CommittedState[] = [];
  for (let state: CommittedState | undefined = newest; state !== undefined; state = state.previous) path.push(state);
  return path;
}

/** Returns the entries that the revision of a state has set or touched. */
export function putsOf({ entries, previous }: CommittedState): readonly KeyValueEntry[] {
  const before = new Set(previous?.entries.map(lineOf));
  return entries.filter((entry) => !before.has(lineOf(entry)));
}

/** Returns the entries that the revision of a state has deleted. */
export function deletionsOf({ entries, previous }: CommittedState): readonly KeyValueEntry[] {
  const keys = new Set(entries.map(({ key }) => key));
  return previous?.entries.filter(({ key }) => !keys.has(key)) ?? [];
}
