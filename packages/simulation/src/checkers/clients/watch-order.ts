import type { Revision, WatchBatch } from "@aspenjs/kv";
import { isWatched } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { WatchDelivery, WatchStart } from "../../observation/client-events.ts";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { hasLifetimeOf, type AppliedHistory, type KeyVersion } from "../state/applied-history.ts";

type History = Pick<AppliedHistory, "revision" | "changesAt" | "versionOf">;

/**
 * Checks that a watch delivers every revision that changed one of its keys once, completely and in order, even when
 * nodes die and the client continues at another node. A new watch must start after every revision that a client knew
 * already.
 */
export class WatchOrder implements ClusterObserver {
  readonly name = "watch-order";
  readonly #history: History;
  readonly #revisionKnownBefore: (us: number) => Revision;
  /** Deliveries of revisions that no node has reported as applied yet. */
  #unchecked: WatchDelivery[] = [];
  /** The number of deliveries that contained changes, as opposed to mere progress notifications. */
  deliveredCount = 0;
  progressCount = 0;
  laggedCount = 0;

  /** @param revisionKnownBefore the latest revision that any client knew before a time */
  constructor(history: History, revisionKnownBefore: (us: number) => Revision) {
    this.#history = history;
    this.#revisionKnownBefore = revisionKnownBefore;
  }

  onWatchStarted({ watcher, fromRevision, requestedUs }: WatchStart): void {
    const known = this.#revisionKnownBefore(requestedUs);
    assert(
      fromRevision > known,
      `${watcher} requested new revisions at ${requestedUs} us and starts with ${fromRevision}, but ${known} was known before`,
    );
  }

  /**
   * A node may apply an entry, notify its watchers, and die before it reports here that it has applied the entry. Such
   * a delivery is checked when another node has applied the entry.
   */
  onWatchDelivery(delivery: WatchDelivery): void {
    this.#unchecked.push(delivery);
    this.#checkPending();
  }

  onWatchLagged(): void {
    this.laggedCount += 1;
  }

  #checkPending(): void {
    const { revision } = this.#history;
    const due = this.#unchecked.filter(({ batch }) => batch.revision <= revision);
    this.#unchecked = this.#unchecked.filter(({ batch }) => batch.revision > revision);
    for (const delivery of due) this.#check(delivery);
  }

  /** Asserts, at the end of the run, that no watcher has received a revision which never existed. */
  assertAllChecked(): void {
    this.#checkPending();
    const [unknown] = this.#unchecked;
    assert(
      unknown === undefined,
      `${unknown?.watcher} received revision ${unknown?.batch.revision}, which never existed`,
    );
  }

  #check({ watcher, filter, nextRevision, batch }: WatchDelivery): void {
    const { revision, changes } = batch;
    const isProgress = changes.length === 0;
    assert(
      revision >= (isProgress ? nextRevision - 1 : nextRevision),
      `${watcher} received revision ${revision} again, after revision ${nextRevision - 1}`,
    );
    const end = isProgress ? revision : revision - 1;
    for (let missed = nextRevision; missed <= end; missed += 1) {
      const [change] = this.#history.changesAt(missed).filter(({ key }) => isWatched(filter, key));
      assert(change === undefined, `${watcher} did not receive the change of ${change?.key} at revision ${missed}`);
    }
    if (isProgress) {
      this.progressCount += 1;
      return;
    }
    const changed = this.#history.changesAt(revision).filter(({ key }) => isWatched(filter, key));
    this.#compare(watcher, batch, changed);
  }

  #compare(watcher: string, { revision, changes }: WatchBatch, changed: readonly KeyVersion[]): void {
    this.deliveredCount += 1;
    const expected = changed.map(({ key, entry }) => textOf(key, entry, this.#history.versionOf(key, revision - 1)));
    const actual = changes.map((change) => {
      const [key, entry] = change.kind === "put" ? [change.entry.key, change.entry] : [change.key, undefined];
      return textOf(key, entry, change.previous);
    });
    assert(
      actual.join("; ") === expected.join("; "),
      `${watcher} received revision ${revision} as ${actual.join("; ")}, but it is ${expected.join("; ")}`,
    );
    for (const [position, { key, entry }] of changed.entries()) {
      const change = changes[position];
      const isRight =
        hasLifetimeOf(entry, change?.kind === "put" ? change.entry : undefined) &&
        hasLifetimeOf(this.#history.versionOf(key, revision - 1), change?.previous);
      assert(isRight, `${watcher} received revision ${revision} with another lease or time to live of ${key}`);
    }
  }
}

function textOf(key: string, entry: KeyVersion["entry"], previous: KeyVersion["entry"]): string {
  return `${key} ${entryText(entry)} from ${entryText(previous)}`;
}

function entryText(entry: KeyVersion["entry"]): string {
  if (entry === undefined) return "nothing";
  const { value, createRevision, modRevision, version } = entry;
  return `${Buffer.from(value).toString("latin1")}@${createRevision}/${modRevision}/${version}`;
}
