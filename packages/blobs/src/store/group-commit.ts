/** The maximum number of additions in one transaction, which bounds how long it blocks the event loop. */
const COMMITTED_MAX = 128;

interface Batch<Addition> {
  readonly additions: Addition[];
  readonly committed: Promise<void>;
}

/** Batches additions: those that arrive while the catalog is being synced share the next transaction and sync. */
export class GroupCommit<Addition> {
  readonly #commit: (additions: readonly Addition[]) => Promise<void>;
  /** The batch that still accepts additions, because its commit has not begun. */
  #open: Batch<Addition> | undefined;
  #settled: Promise<void> = Promise.resolve();

  constructor(commit: (additions: readonly Addition[]) => Promise<void>) {
    this.#commit = commit;
  }

  /** Resolves when all additions so far have succeeded or failed. */
  get settled(): Promise<void> {
    return this.#settled;
  }

  /** Adds to the next batch, and resolves when that batch is durable, as every addition must be on return (WS1). */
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
    // A failure is ignored here so that later batches still run. The callers of `add` receive it.
    this.#settled = committed.catch(() => {});
    return { additions, committed };
  }
}
