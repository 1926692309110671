/** A signal for the next change, for any number of waiters. */
export class News {
  #next = Promise.withResolvers<void>();
  #isOver = false;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Take it before looking for changes, so that none is missed. */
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
