import type { ChangePage, Clock, Revision, RevisionChanges } from "@aspenjs/api";

/** Shorter pages cost little to decode again. */
const REVISIONS_MIN = 64;
const PAGES_MAX = 16;
const PAGE_AGE_MS_MAX = 2_000;

interface History {
  changesFrom(revision: Revision, bytesMax: number): ChangePage;
}

interface KeptPage {
  readonly firstRevision: Revision;
  readonly revisions: readonly RevisionChanges[];
  readonly readMs: number;
}

/** Keeps pages of the history for a moment. When a node fails, thousands of its clients need the same revisions at another. */
export class SharedHistory {
  readonly #source: History;
  readonly #clock: Pick<Clock, "nowMs">;
  /** The oldest read first. */
  #pages: KeptPage[] = [];

  constructor(source: History, clock: Pick<Clock, "nowMs">) {
    this.#source = source;
    this.#clock = clock;
  }

  /** The source must still have the revision. */
  changesFrom(revision: Revision, bytesMax: number): ChangePage {
    for (const { firstRevision, revisions } of this.#pages) {
      const position = revision - firstRevision;
      if (position >= 0 && position < revisions.length) {
        return { kind: "changes", revisions: revisions.slice(position) };
      }
    }
    const page = this.#source.changesFrom(revision, bytesMax);
    if (page.kind === "changes" && page.revisions.length >= REVISIONS_MIN) {
      const kept = { firstRevision: revision, revisions: page.revisions, readMs: this.#clock.nowMs() };
      this.#pages = [...this.#pages.slice(1 - PAGES_MAX), kept];
    }
    return page;
  }

  /** Drops pages that are old, or that go beyond this revision because a repair has replaced the state. */
  prune(lastRevision: Revision): void {
    if (this.#pages.length === 0) return;
    const oldestMs = this.#clock.nowMs() - PAGE_AGE_MS_MAX;
    this.#pages = this.#pages.filter(
      ({ firstRevision, revisions, readMs }) =>
        readMs > oldestMs && firstRevision + revisions.length - 1 <= lastRevision,
    );
  }
}
