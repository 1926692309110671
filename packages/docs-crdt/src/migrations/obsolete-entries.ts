/**
 * A store that an earlier release has written may contain entries that this release would have removed. Releases up to
 * 0.8.0 keep the entries that another author has deleted. Releases up to 0.3.0 also keep the updates that a Yjs snapshot
 * replaces, because they read a snapshot as an ordinary update. Such a store opens unchanged. Its obsolete entries are
 * never sent, and are removed when a peer lacks them.
 */
import type { Replica } from "../document/replica.ts";
import type { SignedEntry } from "../entries/entry.ts";
import { placeOf } from "../snapshots/spans.ts";

/** Collects the obsolete entries that a reconciliation finds in the local store, and removes them afterwards. */
export class ObsoleteEntries {
  readonly #replica: Replica;
  /** For each Yjs document, the key of one replaced update. */
  readonly #replacedKeys = new Map<string | undefined, string>();
  readonly #deletedKeys = new Set<string>();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Notes a stored entry for removal if it is obsolete, and returns whether it is. */
  collect(signed: SignedEntry): boolean {
    const { set } = this.#replica;
    const { key } = signed.entry;
    if (set.isDeleted(signed)) this.#deletedKeys.add(key);
    else if (set.snapshots.replaces(signed)) this.#replacedKeys.set(placeOf(key)?.prefix, key);
    else return false;
    return true;
  }

  remove(): void {
    if (this.#deletedKeys.size + this.#replacedKeys.size === 0) return;
    const { set } = this.#replica;
    this.#replica.change(() => {
      for (const key of this.#deletedKeys) set.removeDeleted(key);
      for (const key of this.#replacedKeys.values()) set.removeReplaced(key);
    });
  }
}
