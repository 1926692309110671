export interface PendingChange {
  readonly kind: string;
  readonly key: string;
  readonly value?: string | Uint8Array;
}

/** Tracks the writes that have begun and are not finished yet. Views show them at once, on top of the stored values. */
export class PendingWrites {
  /** A counter that increases whenever pending writes are added or removed. */
  version = 0;
  onChange: ((change: "added" | "removed") => void) | undefined;
  readonly #byKey = new Map<string, PendingChange>();
  readonly #prefixDeletions = new Set<PendingChange>();
  readonly #writing = new Map<readonly PendingChange[], Promise<void>>();

  /** Resolves when the writes that are pending now have succeeded or failed. */
  get settled(): Promise<unknown> {
    return Promise.allSettled(this.#writing.values());
  }

  add(changes: readonly PendingChange[], writing: Promise<void>): void {
    this.#writing.set(changes, writing);
    for (const change of changes) {
      if (change.kind === "deletePrefix") {
        this.#prefixDeletions.add(change);
        for (const key of this.#byKey.keys()) if (key.startsWith(change.key)) this.#byKey.delete(key);
      } else {
        this.#byKey.set(change.key, change);
      }
    }
    this.version += 1;
    this.onChange?.("added");
  }

  remove(changes: readonly PendingChange[]): void {
    this.#writing.delete(changes);
    for (const change of changes) {
      this.#prefixDeletions.delete(change);
      if (this.#byKey.get(change.key) === change) this.#byKey.delete(change.key);
    }
    this.version += 1;
    this.onChange?.("removed");
  }

  /** Returns the latest pending change that affects the key, which may be the deletion of a prefix. */
  of(key: string): PendingChange | undefined {
    return this.#byKey.get(key) ?? [...this.#prefixDeletions].find((deletion) => key.startsWith(deletion.key));
  }

  /**
   * Yields the keys that pending writes may affect. While a prefix deletion is pending, that includes all `existing`.
   */
  *keys(existing: Iterable<string>): Generator<string> {
    yield* this.#byKey.keys();
    if (this.#prefixDeletions.size > 0) yield* existing;
  }
}
