/**
 * Lets a caller wake up when log entries are applied, instead of at its next poll. It costs nothing while no caller
 * waits.
 */
export class NextApply {
  #next: PromiseWithResolvers<void> | undefined;

  /** Resolves when entries are applied the next time. That may never happen, so the caller needs a timeout. */
  wait(): Promise<void> {
    return (this.#next ??= Promise.withResolvers<void>()).promise;
  }

  noteApplied(): void {
    this.#next?.resolve();
    this.#next = undefined;
  }
}
