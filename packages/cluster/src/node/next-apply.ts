/** Lets a wait end when entries are applied, instead of at its next poll. It costs nothing while no wait is under way. */
export class NextApply {
  #next: PromiseWithResolvers<void> | undefined;

  /** Resolves when entries are applied the next time. That may never happen, so the caller needs a limit. */
  wait(): Promise<void> {
    return (this.#next ??= Promise.withResolvers<void>()).promise;
  }

  noteApplied(): void {
    this.#next?.resolve();
    this.#next = undefined;
  }
}
