import type { ChangePage, Revision, RevisionChanges, WatchFilter } from "@aspenjs/kv";
import { isWatched } from "@aspenjs/kv/internal";
import type { AspenError } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { expect } from "vitest";
import { WatchHub, type ChangeSource, type Watcher } from "../../src/features/streams/watch/watch-hub.ts";

const KEYS = ["a", "b", "ba", "c"] as const;
const FILTERS: readonly WatchFilter[] = [
  { kind: "key", key: "a" },
  { kind: "prefix", prefix: "b" },
  { kind: "range", start: "b", end: "c" },
  { kind: "prefix", prefix: "" },
];
const ROOM = 3;

/** A history whose oldest revisions can be removed. A page holds at most two revisions. */
export class ListedChanges implements ChangeSource {
  readonly all: RevisionChanges[] = [];
  firstRevision: Revision = 1;

  get revision(): Revision {
    return this.all.length;
  }

  append(...keys: readonly string[]): void {
    const revision = this.all.length + 1;
    this.all.push({ revision, changes: keys.map((key) => ({ kind: "delete", key })) });
  }

  /** Keeps the changes of this many revisions. */
  prune(keptCount: number): void {
    this.firstRevision = Math.max(this.firstRevision, this.revision - keptCount + 1);
  }

  changesFrom(revision: Revision): ChangePage {
    if (revision < this.firstRevision) return { kind: "compacted", firstRevision: this.firstRevision };
    return { kind: "changes", revisions: this.all.slice(revision - 1, revision + 1) };
  }
}

/** Accepts this many revisions, then none until it has room again. */
export class Listener {
  readonly watcher: Watcher;
  readonly filter: WatchFilter;
  readonly fromRevision: Revision;
  readonly received: Revision[] = [];
  room = ROOM;
  hasOtherKeys = false;
  end: AspenError | undefined;

  constructor(hub: WatchHub, filter: WatchFilter, fromRevision: Revision) {
    this.filter = filter;
    this.fromRevision = fromRevision;
    this.watcher = hub.open({
      filter,
      fromRevision,
      accept: (revision, changes) => {
        this.hasOtherKeys ||= !changes.every((change) => change.kind === "delete" && isWatched(filter, change.key));
        if (this.room === 0) return false;
        this.room -= 1;
        this.received.push(revision);
        return true;
      },
      end: (error) => {
        this.end = error;
      },
    });
  }

  /** What it must receive of the history so far. */
  expected(source: ListedChanges): Revision[] {
    const isDue = ({ revision, changes }: RevisionChanges): boolean =>
      revision >= this.fromRevision &&
      changes.some((change) => change.kind === "delete" && isWatched(this.filter, change.key));
    return source.all.filter(isDue).map(({ revision }) => revision);
  }
}

const changedKeys = fc.subarray([...KEYS]);
const step = fc.oneof(
  fc.record({ kind: fc.constant("write" as const), keys: changedKeys }),
  fc.record({
    kind: fc.constant("open" as const),
    filter: fc.constantFrom(...FILTERS),
    back: fc.integer({ min: -6, max: 6 }),
  }),
  fc.record({ kind: fc.constant("room" as const), listener: fc.nat() }),
  fc.record({ kind: fc.constant("close" as const), listener: fc.nat() }),
  fc.record({ kind: fc.constant("prune" as const), kept: fc.integer({ min: 1, max: 4 }) }),
  /** Many revisions are applied at once, of which the snapshot holds the changes of the last ones. */
  fc.record({
    kind: fc.constant("snapshot" as const),
    revisions: fc.array(changedKeys, { minLength: 1, maxLength: 6 }),
    kept: fc.integer({ min: 0, max: 4 }),
  }),
);
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/** KW1 to KW3, for watchers that come, stall and go, while the history is pruned and replaced by snapshots. */
export async function checkWatchHub(parameters: fc.Parameters<[readonly Step[], boolean]>): Promise<void> {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), fc.boolean(), (steps, losesHistory) => {
      const source = new ListedChanges();
      const hub = new WatchHub(source);
      const listeners: Listener[] = [];
      for (const next of steps) {
        runStep(next, { source, hub, listeners, losesHistory });
        for (const listener of listeners) checkListener(listener, source);
      }
      for (const listener of listeners) {
        readToEnd(hub, listener);
        checkListener(listener, source);
        expect(listener.watcher.state === "live" || (losesHistory && listener.end?.code === "lagged")).toBe(true);
      }
    }),
    parameters,
  );
}

interface Run {
  readonly source: ListedChanges;
  readonly hub: WatchHub;
  readonly listeners: Listener[];
  readonly losesHistory: boolean;
}

function runStep(next: Step, { source, hub, listeners, losesHistory }: Run): void {
  switch (next.kind) {
    case "write":
      source.append(...next.keys);
      return hub.noteApplied();
    case "snapshot":
      for (const keys of next.revisions) source.append(...keys);
      if (losesHistory) source.prune(next.kept);
      return hub.noteApplied();
    case "prune":
      if (losesHistory) source.prune(next.kept);
      return;
    case "open": {
      const fromRevision = Math.max(source.firstRevision, source.revision + 1 - next.back);
      listeners.push(new Listener(hub, next.filter, fromRevision));
      return;
    }
    case "close": {
      const [listener] = listeners.splice(next.listener % Math.max(1, listeners.length), 1);
      if (listener !== undefined) hub.close(listener.watcher);
      return;
    }
    case "room": {
      const listener = listeners[next.listener % Math.max(1, listeners.length)];
      if (listener === undefined) return;
      listener.room = ROOM;
      const others = listeners.filter((other) => other !== listener).map(({ watcher }) => watcher);
      hub.catchUp([listener.watcher], next.listener % 2 === 0 ? others : []);
    }
  }
}

function checkListener(listener: Listener, source: ListedChanges): void {
  const { received, watcher, end } = listener;
  const expected = listener.expected(source);
  expect(listener.hasOtherKeys).toBe(false);
  expect(received).toEqual(expected.slice(0, received.length));
  if (watcher.state === "live") expect(received).toEqual(expected);
  if (end === undefined) return;
  // It ends with the last revision up to which it has received everything, and only if the next one is no longer kept.
  const lastRevision = Number(end.details["lastRevision"]);
  expect(received).toEqual(expected.filter((revision) => revision <= lastRevision));
  expect(lastRevision + 1).toBeLessThan(source.firstRevision);
}

function readToEnd(hub: WatchHub, listener: Listener): void {
  for (let turn = 0; turn < 200 && listener.watcher.state === "behind"; turn += 1) {
    listener.room = ROOM;
    hub.catchUp([listener.watcher]);
  }
}
