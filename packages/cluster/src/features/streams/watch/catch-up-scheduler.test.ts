import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { ListedChanges, Listener } from "../../../../test/models/watch-model.ts";
import { CatchUpScheduler } from "./catch-up-scheduler.ts";
import { WatchHub } from "./watch-hub.ts";

function createScene(revisionCount: number) {
  const clock = createVirtualClock();
  const source = new ListedChanges();
  for (let count = 0; count < revisionCount; count += 1) source.append("a");
  const hub = new WatchHub(source);
  const scheduler = new CatchUpScheduler(hub, clock, () => true);
  const errors: unknown[] = [];
  const read = (fromRevision: number): Listener => {
    const listener = new Listener(hub, { kind: "key", key: "a" }, fromRevision);
    listener.room = Infinity;
    const reader = {
      behind: new Set([listener.watcher]),
      onRead: (error) => {
        if (error !== undefined) errors.push(error);
        else if (listener.watcher.state === "behind") scheduler.add(reader);
      },
    };
    scheduler.add(reader);
    return listener;
  };
  return { clock, read, errors, changesFrom: vi.spyOn(source, "changesFrom") };
}

test("200 streams read the history as often as one", async () => {
  const [alone, many] = [createScene(20), createScene(20)];
  alone.read(1);
  const listeners = Array.from({ length: 200 }, (_, position) => many.read(1 + (position % 20)));
  await Promise.all([alone.clock.advance(10_000), many.clock.advance(10_000)]);
  expect(many.changesFrom.mock.calls.length).toBeLessThanOrEqual(2 * alone.changesFrom.mock.calls.length + 20);
  expect(listeners.map(({ received }) => received.length)).toEqual(listeners.map((_, at) => 20 - (at % 20)));
});

test("a stream that is far behind does not hold up one that is near the end", async () => {
  const { clock, read, changesFrom } = createScene(1_000);
  const [far, near] = [read(1), read(1_000)];
  await clock.advance(25);
  expect([far.received.length, near.received]).toEqual([1_000, [1_000]]);
  expect(changesFrom.mock.calls.slice(0, 2).map(([revision]) => revision)).toEqual([1, 1_000]);
});

test("each stream learns that the history cannot be read", async () => {
  const { clock, read, errors, changesFrom } = createScene(5);
  changesFrom.mockImplementation(() => {
    throw new AspenError("corrupt", "a row is damaged");
  });
  read(1);
  read(2);
  await clock.advance(50);
  expect(errors).toMatchObject([{ code: "corrupt" }, { code: "corrupt" }]);
});

test("a damaged page ends only the streams that need it", async () => {
  const { clock, read, errors, changesFrom } = createScene(5);
  changesFrom.mockImplementationOnce(() => {
    throw new AspenError("corrupt", "a row is damaged");
  });
  const [damaged, later] = [read(1), read(5)];
  await clock.advance(50);
  expect([errors.length, damaged.received, later.received]).toEqual([1, [], [5]]);
});

test.each([
  { hasManyClients: true, readMs: 10, pauseMs: 40 },
  { hasManyClients: true, readMs: 1_000, pauseMs: 500 },
  { hasManyClients: false, readMs: 10, pauseMs: 0 },
])("a read of $turnMs ms is followed by a pause of $pauseMs ms, if hasManyClients is $hasManyClients", (run) => {
  const planned = [];
  let nowMs = 0;
  const clock = {
    nowMs: () => nowMs,
    defer: (readPage) => void planned.push({ delayMs: 0, readPage }),
    setTimer: (delayMs, readPage) => void planned.push({ delayMs, readPage }),
  };
  const hub = { offered: 0, catchUp: () => void (nowMs += run.readMs) };
  new CatchUpScheduler(hub, clock, () => run.hasManyClients).add({ behind: new Set(), onRead: () => {} });
  planned[0].readPage();
  expect(planned.map(({ delayMs }) => delayMs)).toEqual([run.hasManyClients ? 25 : 0, run.pauseMs]);
});
