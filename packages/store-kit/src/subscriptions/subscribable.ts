import type { AspenError } from "@aspenjs/runtime";

/**
 * State that a user interface shows. Both functions keep their identity and need no `this`.
 * @example
 * const flags = useSyncExternalStore(mirror.subscribe, mirror.getSnapshot, mirror.getSnapshot);
 */
export interface Subscribable<Snapshot> {
  /**
   * Calls the listener soon after the snapshot has changed. Changes that follow each other quickly share one call. A view of
   * a document calls it during a local write.
   * @returns a function that removes the listener
   */
  readonly subscribe: (listener: () => void) => () => void;
  /** The current state. It is immutable, and the same object until the state changes. */
  readonly getSnapshot: () => Snapshot;
}

/** The keys and values of one moment. Values are shared between snapshots, so do not modify them. */
export interface MapSnapshot<Value> extends ReadonlyMap<string, Value> {
  /**
   * Why the content is no longer updated: `shutting_down` after a close, or else the failure. It is `undefined` while
   * live.
   */
  readonly error: AspenError | undefined;
}
