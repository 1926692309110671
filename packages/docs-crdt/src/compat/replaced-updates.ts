/**
 * Releases up to 0.3.0 do not know Yjs snapshots. They read a snapshot as an ordinary update, because Yjs ignores the
 * spans at its end, and they keep the updates that it replaces. So a store that such a release has written may contain
 * replaced updates, and would not contain a current index of its snapshots.
 */
import type { Replica } from "../document/replica.ts";
import { placeOf } from "../snapshots/spans.ts";

/** Collects the replaced updates that a reconciliation finds in the local store, and removes them afterwards. */
export class ReplacedUpdates {
  /** For each Yjs document, the key of one replaced update. */
  readonly #keys = new Map<string | undefined, string>();

  add(key: string): void {
    this.#keys.set(placeOf(key)?.prefix, key);
  }

  removeFrom(replica: Replica): void {
    for (const key of this.#keys.values()) replica.change(() => replica.set.removeReplaced(key));
  }
}
