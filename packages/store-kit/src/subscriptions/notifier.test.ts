import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { afterEach, expect, test, vi } from "vitest";
import { faultyStore } from "../../test/faulty-store.ts";
import { text } from "../codecs/text-codec.ts";
import { openMirror } from "../mirrors/open-mirror.ts";
import { withCodec } from "../views/view.ts";
import { Notifier } from "./notifier.ts";

afterEach(() => void vi.restoreAllMocks());

function counter() {
  const clock = createVirtualClock();
  const notifier = new Notifier(clock);
  let state = { count: 0 };
  const read = vi.fn<() => typeof state>(() => state);
  const change = async () => {
    state = { count: state.count + 1 };
    notifier.changed();
    await Promise.resolve();
  };
  return { clock, read, change, ...notifier.subscribable(read) };
}

test("10,000 changes in a second take one round for each frame, and the last round follows the last change", async () => {
  const { clock, change, subscribe, getSnapshot } = counter();
  const seen: number[] = [];
  subscribe(() => seen.push(getSnapshot().count));
  for (let count = 1; count <= 10_000; count += 1) {
    await change();
    if (count % 10 === 0) await clock.advance(1);
  }
  await clock.advance(16);
  expect([seen[0], seen.at(-1), clock.pendingTimers]).toEqual([1, 10_000, 0]);
  expect(seen.length).toBeGreaterThan(60);
  expect(seen.length).toBeLessThan(80);
});

test("listeners that wait for their round are called at once when someone else takes a newer snapshot", async () => {
  const { change, subscribe, getSnapshot } = counter();
  let seen = 0;
  subscribe(() => void (seen = getSnapshot().count));
  for (let count = 0; count < 20; count += 1) await change();
  expect(seen).toBeLessThan(getSnapshot().count);
  await Promise.resolve();
  expect(seen).toBe(20);
});

test("without listeners there is no timer and no read, and subscribing again works", async () => {
  const { clock, change, read, subscribe } = counter();
  const listener = vi.fn<() => void>();
  const unsubscribe = subscribe(listener);
  for (let count = 0; count < 20; count += 1) await change();
  unsubscribe();
  vi.clearAllMocks();
  await change();
  expect([clock.pendingTimers, read.mock.calls]).toEqual([0, []]);
  subscribe(listener);
  subscribe(listener)();
  unsubscribe();
  await change();
  await clock.advance(16);
  expect(listener).toHaveBeenCalledOnce();
});

test("the first listener learns of a change between the last snapshot and its subscription", async () => {
  const { clock, change, subscribe, getSnapshot } = counter();
  const rendered = getSnapshot();
  await change();
  const seen = [rendered.count];
  subscribe(() => seen.push(getSnapshot().count));
  await clock.advance(0);
  expect(seen).toEqual([0, 1]);
});

test("a listener that throws, rejects or removes another one does not stop the rest", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const { clock, change, subscribe } = counter();
  const [removed, last] = [vi.fn<() => void>(), vi.fn<() => void>()];
  subscribe(() => JSON.parse("{"));
  subscribe(vi.fn<() => void>().mockRejectedValue(new Error("later")));
  subscribe(() => remove());
  const remove = subscribe(removed);
  subscribe(last);
  await change();
  await clock.advance(0);
  expect([warn, removed, last].map(({ mock }) => mock.calls.length)).toEqual([2, 0, 1]);
});

test("a snapshot of a mirror changes with its keys and with its end, and with nothing else", async () => {
  const { store, environment } = faultyStore();
  const texts = withCodec(store, text());
  const mirror = await openMirror(store, text(), "a/");
  const { subscribe, getSnapshot } = mirror;
  expect([mirror.subscribe, mirror.getSnapshot]).toEqual([subscribe, getSnapshot]);
  const empty = getSnapshot();
  const seen: unknown[] = [];
  subscribe(() => seen.push([[...getSnapshot().keys()], getSnapshot().error?.code]));
  await texts.put("b", "");
  await mirror.sync();
  expect(getSnapshot()).toBe(empty);
  await texts.putMulti(["a/1", "a/2"].map((key) => ({ key, value: "" })));
  await mirror.sync();
  await environment.close();
  expect(seen).toEqual([
    [["a/1", "a/2"], undefined],
    [["a/1", "a/2"], "shutting_down"],
  ]);
  expect([empty.size, empty.error, Object.isFrozen(empty)]).toEqual([0, undefined, true]);
});
