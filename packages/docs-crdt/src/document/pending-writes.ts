export interface PendingChange {
  readonly kind: string;
  readonly key: string;
  readonly value?: string | Uint8Array;
}

/** The writes whose calls have not ended. Views show them on top of what is stored. */
export class PendingWrites {
  /** Grows with every change. */
  version = 0;
  onChange: ((change: "added" | "removed") => void) | undefined;
  readonly #byKey = new Map<string, PendingChange>();
  readonly #prefixDeletions = new Set<PendingChange>();

  add(changes: readonly PendingChange[]): void {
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
    for (const change of changes) {
      this.#prefixDeletions.delete(change);
      if (this.#byKey.get(change.key) === change) this.#byKey.delete(change.key);
    }
    this.version += 1;
    this.onChange?.("removed");
  }

  /** The latest change that concerns the key. */
  of(key: string): PendingChange | undefined {
    return this.#byKey.get(key) ?? [...this.#prefixDeletions].find((deletion) => key.startsWith(deletion.key));
  }

  /** The keys that may be concerned, if these exist. */
  *keys(existing: Iterable<string>): Generator<string> {
    yield* this.#byKey.keys();
    if (this.#prefixDeletions.size > 0) yield* existing;
  }
}
