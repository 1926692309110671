/**
 * Deletes a range in parts, for ranges with more keys than one command may delete.
 *
 * IX1  Every key that exists during the whole deletion is deleted. Keys that others write meanwhile may be deleted, too.
 * IX2  The deletion passes over the range once, so it ends even if others keep writing.
 * IX3  Each part is atomic; the deletion as a whole is not.
 */
import type { KeyRange, Revision } from "@aspenjs/api";
import type { CheckedStore } from "@aspenjs/operator/internal";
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

  /** Counts the acknowledged parts. */
  get progress(): RangeDeletionProgress {
    return this.#progress;
  }

  async run(): Promise<RangeDeletionProgress> {
    const { store, range, signal } = this.#options;
    const query = { range, limit: limits.deletePartKeys, keysOnly: true };
    let page = await store.scan(query);
    this.#progress = { ...this.#progress, revision: page.revision };
    for (;;) {
      const [first, last] = [page.entries.at(0), page.entries.at(-1)];
      if (first === undefined || last === undefined) return this.#progress;
      if (signal.aborted) return this.#interrupted();
      // The range ends directly after the last key. It covers the whole page and keys that were added within it since.
      await this.#delete({ kind: "range", start: first.key, end: `${last.key}\u0000` });
      if (page.continuation === undefined) return this.#progress;
      if (signal.aborted) return this.#interrupted();
      page = await store.scan({ ...query, continuation: page.continuation });
    }
  }

  async #delete(range: KeyRange): Promise<void> {
    const { deletedCount, revision } = await this.#options.store.write({ kind: "deleteRange", range });
    const before = this.#progress;
    this.#progress = { ...before, deletedCount: before.deletedCount + deletedCount, parts: before.parts + 1, revision };
  }

  #interrupted(): RangeDeletionProgress {
    this.#progress = { ...this.#progress, isInterrupted: true };
    return this.#progress;
  }
}
