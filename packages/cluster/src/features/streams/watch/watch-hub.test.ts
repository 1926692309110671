import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test, vi } from "vitest";
import { checkWatchHub, ListedChanges, Listener } from "../../../../test/models/watch-model.ts";
import { WatchHub } from "./watch-hub.ts";

const KEY_A = { kind: "key", key: "a" } as const;
const ALL_KEYS = { kind: "prefix", prefix: "" } as const;

/** A history of this many changes of the key `a`. */
function historyOf(revisionCount: number): ListedChanges {
  const source = new ListedChanges();
  for (let count = 0; count < revisionCount; count += 1) source.append("a");
  return source;
}

describe("the watch hub", () => {
  test("KW1, KW2, KW3: gives every watcher all revisions of its keys, once and in order, or ends it", async () => {
    await checkWatchHub({ seed: 1, numRuns: 500 });
  });

  test("rejects a watch of history that is no longer kept, and names what is", () => {
    const source = historyOf(5);
    source.prune(2);
    const hub = new WatchHub(source);
    const refused = () => new Listener(hub, KEY_A, 3);
    expect(refused).toThrow(AspenError);
    expect(refused).toThrow(expect.objectContaining({ code: "compacted", details: { firstRevision: 4 } }));
    expect(() => new Listener(hub, KEY_A, 4)).not.toThrow();
  });

  test("ends a watcher that stalls until its next revision is removed", () => {
    const source = historyOf(0);
    const hub = new WatchHub(source);
    const listener = new Listener(hub, KEY_A, 1);
    hub.catchUp([listener.watcher]);
    for (let count = 0; count < 6; count += 1) {
      source.append("a");
      hub.noteApplied();
    }
    expect([listener.received, listener.watcher.state]).toEqual([[1, 2, 3], "behind"]);
    source.prune(2);
    hub.catchUp([listener.watcher]);
    expect(listener.end).toMatchObject({ code: "lagged", details: { lastRevision: 3 } });
  });

  test.each([
    { fromRevision: 2, lastRevision: 1 },
    // The last revision that the snapshot does not hold, and the first one that it does.
    { fromRevision: 4, lastRevision: 3 },
    { fromRevision: 5, received: [5, 6] },
    { fromRevision: 6, received: [6] },
  ])("KW1: a live watcher from revision $fromRevision on meets a snapshot that holds 5 and 6", (watch) => {
    const source = historyOf(1);
    const hub = new WatchHub(source);
    const listener = new Listener(hub, ALL_KEYS, watch.fromRevision);
    hub.catchUp([listener.watcher]);
    for (let count = 0; count < 5; count += 1) source.append("a");
    source.prune(2);
    hub.noteApplied();
    expect(listener.received).toEqual(watch.received ?? []);
    expect(listener.end?.details).toEqual(watch.received ? undefined : { lastRevision: watch.lastRevision });
  });

  test("KW1: a damaged history does not fail consensus, and no live watcher skips the revision", () => {
    const source = historyOf(0);
    const hub = new WatchHub(source);
    const listener = new Listener(hub, KEY_A, 1);
    hub.catchUp([listener.watcher]);
    const reading = vi.spyOn(source, "changesFrom").mockImplementation(() => {
      throw new AspenError("corrupt", "a row is damaged");
    });
    source.append("a");
    hub.offerIfReadable();
    expect(() => hub.noteApplied()).toThrow(expect.objectContaining({ code: "corrupt" }));
    reading.mockRestore();
    source.append("a");
    hub.offerIfReadable();
    expect(listener.received).toEqual([1, 2]);
  });

  test("shows system keys to no watcher", () => {
    const source = historyOf(0);
    const hub = new WatchHub(source);
    const live = new Listener(hub, ALL_KEYS, 1);
    hub.catchUp([live.watcher]);
    source.append("\u0000system", "a");
    source.append("\u0000system");
    hub.noteApplied();
    const late = new Listener(hub, ALL_KEYS, 1);
    hub.catchUp([late.watcher]);
    expect([live.received, late.received]).toEqual([[1], [1]]);
  });
});
