/** Lets any number of callers wait for the next change, like a condition variable. */
export class News {
  #next = Promise.withResolvers<void>();
  #isOver = false;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Resolves at the next change. Get this promise before checking for changes, so that none is missed in between. */
  get next(): Promise<void> {
    return this.#next.promise;
  }

  announce(): void {
    this.#next.resolve();
    if (!this.#isOver) this.#next = Promise.withResolvers<void>();
  }

  end(): void {
    this.#isOver = true;
    this.announce();
  }
}
