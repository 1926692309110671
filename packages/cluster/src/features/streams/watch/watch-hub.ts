/**
 * Reads each change of the replicated state once, and offers it to the watchers of its key.
 *
 * Invariants
 * KW1  A watcher gets every revision that changes its keys, from its first one on, in order, once and whole; or it
 *      ends.
 * KW2  A watcher is live or behind. Live watchers have been offered everything up to `offered`. One that is behind
 *      reads the history from its next revision on, and becomes live in the same turn in which it reaches the end, so
 *      that no change is missed in between.
 * KW3  A watcher that rejects a revision falls behind, and costs nothing until it accepts again.
 */
import type { ChangePage, KeyChange, Revision, RevisionChanges, WatchFilter } from "@aspenjs/kv";
import { changedKey, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { limits } from "../../../limits.ts";
import { WatchIndex } from "./watch-index.ts";

/** The part of the state machine that knows the history. */
export interface ChangeSource {
  readonly revision: Revision;
  /** The oldest revision whose changes are kept. */
  readonly firstRevision: Revision;
  readonly logTimeMs: number;
  changesFrom(revision: Revision, bytesMax: number): ChangePage;
}

export interface WatcherInit {
  readonly filter: WatchFilter;
  readonly fromRevision: Revision;
  /**
   * Offers the watcher the changes of one revision.
   * @returns whether it has accepted them; if not, `catchUp` offers them again
   */
  readonly accept: (revision: Revision, changes: readonly KeyChange[]) => boolean;
  /** Called when the watcher can get no more changes. */
  readonly end: (error: AspenError) => void;
}

export interface Watcher {
  readonly init: WatcherInit;
  /** The first revision that the watcher still needs. All earlier ones were accepted, or do not concern it. */
  nextRevision: Revision;
  state: "live" | "behind" | "ended";
}

export class WatchHub {
  readonly #source: ChangeSource;
  readonly #live = new WatchIndex<Watcher>();
  #offered: Revision;

  constructor(source: ChangeSource) {
    this.#source = source;
    this.#offered = source.revision;
  }

  /** Live watchers have been offered everything up to this revision. */
  get offered(): Revision {
    return this.#offered;
  }

  /** The log time that is applied. */
  get logTimeMs(): number {
    return this.#source.logTimeMs;
  }

  /**
   * Creates a watcher. It starts as `behind`, and `catchUp` makes it `live` once it has read the history.
   * @throws AspenError `compacted`
   */
  open(init: WatcherInit): Watcher {
    const { firstRevision } = this.#source;
    if (init.fromRevision < firstRevision) {
      throw new AspenError("compacted", `changes are kept from revision ${firstRevision} on`, {
        details: { firstRevision },
      });
    }
    return { init, nextRevision: init.fromRevision, state: "behind" };
  }

  close(watcher: Watcher): void {
    if (watcher.state === "live") this.#live.remove(watcher.init.filter, watcher);
    watcher.state = "ended";
  }

  /** Offers what was applied since the last call, by log entries or by a snapshot. */
  noteApplied(): void {
    // A repair may have replaced a wrong state that had a higher revision.
    this.#offered = Math.min(this.#offered, this.#source.revision);
    while (this.#offered < this.#source.revision) {
      if (this.#live.size === 0) {
        this.#offered = this.#source.revision;
        return;
      }
      const page = this.#source.changesFrom(this.#offered + 1, limits.watchPageBytes);
      if (page.kind === "compacted") this.#skipHistory(page.firstRevision);
      else {
        assert(page.revisions.length > 0, "the history holds what was applied");
        for (const revision of page.revisions) this.#offer(revision);
      }
    }
  }

  /**
   * Like `noteApplied`, but ignores a history that cannot be read, because Raft calls it and must go on. Each stream
   * gets that error at its next tick, and ends with it.
   */
  offerIfReadable(): void {
    try {
      this.noteApplied();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
    }
  }

  /**
   * Reads one page of history for watchers that are behind and have room for changes again.
   * @param others get the same page, as far as they need it
   */
  catchUp(watchers: readonly Watcher[], others: readonly Watcher[] = []): void {
    this.noteApplied();
    const all = [...watchers, ...others];
    for (const watcher of all.filter(isBehind)) {
      if (watcher.nextRevision < this.#source.firstRevision) this.#endLagged(watcher);
    }
    const first = Math.min(...watchers.filter(isBehind).map(({ nextRevision }) => nextRevision));
    if (first <= this.#offered) {
      const page = this.#source.changesFrom(first, limits.watchPageBytes);
      assert(page.kind === "changes", "the history was not compacted in this turn");
      const readers = all.filter((watcher) => isBehind(watcher) && watcher.nextRevision >= first);
      offerPage(readers, page.revisions);
    }
    for (const watcher of all.filter(isBehind)) {
      if (watcher.nextRevision <= this.#offered) continue;
      watcher.state = "live";
      this.#live.add(watcher.init.filter, watcher);
    }
  }

  #offer({ revision, changes }: RevisionChanges): void {
    const matches = matchesOf(this.#live, changes);
    this.#offered = revision;
    for (const [watcher, matching] of matches) {
      // Skip revisions before the watcher's start. On a node that lags, a watcher can begin at a revision that is not
      // applied yet.
      if (revision < watcher.nextRevision) continue;
      if (watcher.init.accept(revision, matching)) watcher.nextRevision = revision + 1;
      else this.#fallBehind(watcher, revision);
    }
  }

  #fallBehind(watcher: Watcher, revision: Revision): void {
    if (watcher.state !== "live") return;
    this.#live.remove(watcher.init.filter, watcher);
    watcher.state = "behind";
    watcher.nextRevision = revision;
  }

  /**
   * A snapshot replaced the state, without the changes before `firstRevision`. Live watchers that need one of them end.
   */
  #skipHistory(firstRevision: Revision): void {
    for (const watcher of this.#live.watchers()) {
      if (watcher.nextRevision >= firstRevision) continue;
      watcher.nextRevision = Math.max(watcher.nextRevision, this.#offered + 1);
      this.#live.remove(watcher.init.filter, watcher);
      this.#endLagged(watcher);
    }
    this.#offered = firstRevision - 1;
  }

  #endLagged(watcher: Watcher): void {
    const lastRevision = watcher.nextRevision - 1;
    watcher.state = "ended";
    const message = `changes after revision ${lastRevision} are no longer kept`;
    watcher.init.end(new AspenError("lagged", message, { details: { lastRevision } }));
  }
}

function isBehind({ state }: Watcher): boolean {
  return state === "behind";
}

/**
 * Offers a page of history to the watchers. A revision costs one look-up for each key, however many watchers there are,
 * and a step for each match.
 */
function offerPage(watchers: readonly Watcher[], revisions: readonly RevisionChanges[]): void {
  const index = new WatchIndex<Watcher>();
  for (const watcher of watchers) index.add(watcher.init.filter, watcher);
  let nextRevision = 0;
  let matchCount = 0;
  for (const { revision, changes } of revisions) {
    for (const [watcher, matching] of matchesOf(index, changes)) {
      matchCount += 1;
      if (!isBehind(watcher) || revision < watcher.nextRevision) continue;
      const isAccepted = watcher.init.accept(revision, matching);
      watcher.nextRevision = isAccepted ? revision + 1 : revision;
      if (!isAccepted) index.remove(watcher.init.filter, watcher);
    }
    nextRevision = revision + 1;
    if (matchCount >= limits.watchMatchesPerTurn || index.size === 0) break;
  }
  for (const watcher of index.watchers()) watcher.nextRevision = Math.max(watcher.nextRevision, nextRevision);
}

function matchesOf(index: WatchIndex<Watcher>, changes: readonly KeyChange[]): ReadonlyMap<Watcher, KeyChange[]> {
  const matches = new Map<Watcher, KeyChange[]>();
  for (const change of changes) {
    const key = changedKey(change);
    if (key.startsWith(SYSTEM_KEY_PREFIX)) continue;
    index.forEachMatch(key, (watcher) => {
      const matching = matches.get(watcher);
      if (matching === undefined) matches.set(watcher, [change]);
      else matching.push(change);
    });
  }
  return matches;
}
