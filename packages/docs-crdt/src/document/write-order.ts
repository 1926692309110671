/**
 * Keeps the writes to one key in the order of their calls, although some must first store a value or wait for room. Writes
 * to other keys do not wait.
 */

interface Change {
  readonly kind: string;
  readonly key: string;
}

export interface Place {
  /** Resolves when the earlier writes that may concern the same keys have left. It never rejects. */
  readonly earlier: Promise<unknown>;
  /** Call it when the write has reached the copy, or has failed. Further calls have no effect. */
  readonly leave: () => void;
}

export class WriteOrder {
  /** The latest waiting write of each key. */
  readonly #byKey = new Map<string, Promise<unknown>>();
  /** The latest waiting deletion of a prefix. It is ordered with all writes. */
  #deletion: Promise<unknown> | undefined;

  /** @returns `undefined` for a write that does not have to wait for anything */
  enter(changes: readonly Change[], isSlow: boolean): Place | undefined {
    const byKey = this.#byKey;
    if (!isSlow && byKey.size === 0 && this.#deletion === undefined) return undefined;
    const deletesPrefix = changes.some(({ kind }) => kind === "deletePrefix");
    const keys = deletesPrefix ? [] : changes.map(({ key }) => key);
    const ofKeys = deletesPrefix ? byKey.values() : keys.map((key) => byKey.get(key));
    const waiting = [...new Set(ofKeys), this.#deletion].filter((write) => write !== undefined);
    if (!isSlow && waiting.length === 0) return undefined;
    const earlier = Promise.all(waiting);
    const { promise: left, resolve: leave } = Promise.withResolvers<void>();
    // A write that fails early must not let later ones pass those before it.
    const done: Promise<unknown> = Promise.all([earlier, left]).finally(() => {
      for (const key of keys) if (byKey.get(key) === done) byKey.delete(key);
      if (this.#deletion === done) this.#deletion = undefined;
    });
    for (const key of keys) byKey.set(key, done);
    if (deletesPrefix) {
      byKey.clear();
      this.#deletion = done;
    }
    return { earlier, leave };
  }
}
