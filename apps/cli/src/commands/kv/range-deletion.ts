/**
 * Deletes a range in parts, for ranges with more keys than one command may delete.
 *
 * IX1  Every key that exists during the whole deletion is deleted. Keys that others write meanwhile may be deleted, too.
 * IX2  The deletion passes over the range once, so it ends even if others keep writing.
 * IX3  Each part is atomic; the deletion as a whole is not.
 */
import type { KeyRange, Revision } from "@aspenjs/kv";
import type { CheckedStore } from "@aspenjs/operator/internal";
import { deleteInSteps } from "@aspenjs/store-kit/internal";
import { limits } from "../../limits.ts";

export interface RangeDeletionProgress {
  readonly deletedCount: number;
  readonly parts: number;
  readonly revision: Revision;
  readonly isInterrupted: boolean;
}

export interface RangeDeletionOptions {
  readonly store: CheckedStore;
  readonly range: KeyRange;
  /** Ends the deletion after the current part. */
  readonly signal: AbortSignal;
}

export class RangeDeletion {
  readonly #options: RangeDeletionOptions;
  #progress: RangeDeletionProgress = { deletedCount: 0, parts: 0, revision: 0, isInterrupted: false };

  constructor(options: RangeDeletionOptions) {
    this.#options = options;
  }

  /** The progress so far, which counts only the parts that the cluster has acknowledged. */
  get progress(): RangeDeletionProgress {
    return this.#progress;
  }

  async run(): Promise<RangeDeletionProgress> {
    const { store, range, signal } = this.#options;
    let parts = 0;
    for await (const { deletedCount, revision, isLast } of deleteInSteps(store, range, limits.deletePartKeys)) {
      const isInterrupted = signal.aborted && !isLast;
      this.#progress = { deletedCount: this.#progress.deletedCount + deletedCount, parts, revision, isInterrupted };
      if (isInterrupted) break;
      parts += 1;
    }
    return this.#progress;
  }
}
