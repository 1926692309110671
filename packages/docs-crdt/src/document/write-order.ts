/**
 * Keeps the writes to one key in the order of their calls, although some must first store a large value or wait for
 * disk space. Writes to other keys do not wait.
 */

interface Change {
  readonly kind: string;
  readonly key: string;
}

export interface Place {
  /** Resolves when all earlier writes that may affect the same keys have called `leave`. It never rejects. */
  readonly earlier: Promise<unknown>;
  /** Call it when the write has reached the replica, or has failed. Further calls have no effect. */
  readonly leave: () => void;
}

export class WriteOrder {
  /** For each key, a promise that resolves when its latest queued write is done. */
  readonly #byKey = new Map<string, Promise<unknown>>();
  /** The latest queued prefix deletion. It waits for all earlier writes, and all later writes wait for it. */
  #deletion: Promise<unknown> | undefined;

  /**
   * Queues a write behind the earlier writes to its keys.
   * @param isSlow whether the write has asynchronous work to do first, so that later ones could overtake it
   * @returns its place in the queue, or `undefined` if it can proceed at once
   */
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
    // `done` waits for `earlier` too, so that if this write fails early, later writes cannot overtake earlier ones.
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
