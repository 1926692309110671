/** Bounds the time for which one transaction blocks the event loop. */
const COMMITTED_MAX = 128;

interface Batch<Addition> {
  readonly additions: Addition[];
  readonly committed: Promise<void>;
}

/** The additions that arrive while the catalog is synced share the next transaction and the next sync. */
export class GroupCommit<Addition> {
  readonly #commit: (additions: readonly Addition[]) => Promise<void>;
  /** The batch that has not begun. */
  #open: Batch<Addition> | undefined;
  #settled: Promise<void> = Promise.resolve();

  constructor(commit: (additions: readonly Addition[]) => Promise<void>) {
    this.#commit = commit;
  }

  /** Resolves when all additions so far have succeeded or failed. */
  get settled(): Promise<void> {
    return this.#settled;
  }

  /** Resolves when the addition is durable (WS1). */
  add(addition: Addition): Promise<void> {
    if (this.#open === undefined || this.#open.additions.length === COMMITTED_MAX) this.#open = this.#nextBatch();
    this.#open.additions.push(addition);
    return this.#open.committed;
  }

  #nextBatch(): Batch<Addition> {
    const additions: Addition[] = [];
    const committed = this.#settled.then(() => {
      if (this.#open?.additions === additions) this.#open = undefined;
      return this.#commit(additions);
    });
    // The callers of `add` get the failure.
    this.#settled = committed.catch(() => {});
    return { additions, committed };
  }
}
