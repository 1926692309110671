/** The revisions and log indexes of every restored or recovered cluster begin above this number. */
const RESTORED_MIN = 1_000_000_000;
/** A client may wait for a revision or log index that is at most this far ahead of the current one. */
const AHEAD_MAX = 1_000_000;

/**
 * Whether a revision or log index comes from another restore of this cluster, or from a recovery that was undone. A
 * stream that waited for it would skip all changes until then.
 */
export function isForeignPosition(position: number, current: number): boolean {
  return position > RESTORED_MIN && position > current + AHEAD_MAX;
}
