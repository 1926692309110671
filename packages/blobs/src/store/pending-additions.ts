/**
 * Tracks blobs that are being added to the store and are not durable yet, so that the caller can start on the next blob
 * without waiting for the disk. The caller has to wait only when `countMax` blobs are pending.
 */
export class PendingAdditions {
  readonly #countMax: number;
  readonly #pending: Promise<void>[] = [];
  #failure: { readonly error: unknown } | undefined;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /**
   * Tracks an addition, and resolves when there is room for another.
   * @throws the error of any addition that has failed
   */
  async add(adding: Promise<unknown>): Promise<void> {
    const settled = adding.then(
      () => {},
      (error: unknown) => void (this.#failure ??= { error }),
    );
    this.#pending.push(settled);
    while (this.#pending.length >= this.#countMax) {
      const [oldest] = this.#pending;
      await oldest;
      if (this.#pending[0] === oldest) void this.#pending.shift();
    }
    this.#checkFailure();
  }

  /** Resolves when all additions so far have succeeded or failed. */
  async settle(): Promise<void> {
    await Promise.all(this.#pending);
  }

  /** Resolves when all additions so far are durable. */
  async finish(): Promise<void> {
    await this.settle();
    this.#checkFailure();
  }

  #checkFailure(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}

/** How many small blobs may wait to be committed to the catalog: two batches, with at most 4 MiB of content. */
export const PENDING_INLINE_MAX = 256;
