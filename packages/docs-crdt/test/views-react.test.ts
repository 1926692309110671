import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { openMirror, text, withCodec, type Subscribable } from "@aspenjs/store-kit";
// @ts-expect-error The package has no types of its own.
import { createElement, memo, StrictMode, useLayoutEffect, useSyncExternalStore } from "react";
// @ts-expect-error The package has no types of its own.
import { create } from "react-test-renderer";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { viewKey, viewPrefix } from "../src/views/document-views.ts";

let complaints: string[] = [];
beforeEach(() => {
  complaints = [];
  vi.spyOn(console, "error").mockImplementation((message) => {
    if (!String(message).includes("react-test-renderer is deprecated")) complaints.push(String(message));
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  if (complaints.length > 0) throw new Error(`React complains: ${complaints.join("; ")}`);
});

const use = <Snapshot>(view: Subscribable<Snapshot>): Snapshot =>
  useSyncExternalStore(view.subscribe, view.getSnapshot);

test("in StrictMode, two views of a document show the same writes in every commit", async () => {
  const notes = createMemoryDocument();
  const views = { a: viewKey(notes, "a"), b: viewKey(notes, "b") };
  const shown = { a: "", b: "" };
  const torn: string[] = [];
  const Value = ({ name }: { name: "a" | "b" }) => {
    const { value = "none", error } = use(views[name]);
    useLayoutEffect(() => {
      shown[name] = value;
      queueMicrotask(() => void (shown.a === shown.b || torn.push(value)));
    });
    return error?.code ?? value;
  };
  const root = create(
    createElement(StrictMode, null, createElement(Value, { name: "a" }), createElement(Value, { name: "b" })),
  );
  await expect.poll(() => root.toJSON()).toEqual(["none", "none"]);
  for (let count = 1; count <= 50; count += 1) {
    await notes.write(["a", "b"].map((key) => ({ kind: "put", key, value: String(count) })));
    if (count % 10 === 0) await expect.poll(() => root.toJSON()).toEqual([String(count), String(count)]);
  }
  await notes.close();
  await expect.poll(() => root.toJSON()).toEqual(["shutting_down", "shutting_down"]);
  expect(torn).toEqual([]);
  root.unmount();
});

test("a view that is created in every render causes no endless loop", async () => {
  const notes = createMemoryDocument();
  const root = create(createElement(memo(() => String(use(viewPrefix(notes, "")).size))));
  await expect.poll(() => root.toJSON()).toBe("0");
  await notes.put("a", "1");
  await expect.poll(() => root.toJSON()).toBe("1");
  root.unmount();
});

test("a burst of 10,000 revisions in a mirror takes few snapshots, and the last one has them all", async () => {
  const store = createMemoryKeyValueStore();
  const mirror = await openMirror(store, text());
  const sizes = new Set<number>();
  const getSnapshot = () => {
    const snapshot = mirror.getSnapshot();
    sizes.add(snapshot.size);
    return snapshot;
  };
  const Count = () => `${use({ subscribe: mirror.subscribe, getSnapshot }).size} keys`;
  const root = create(createElement(Count));
  const texts = withCodec(store, text());
  await texts.put("first", "");
  await expect.poll(() => root.toJSON()).toBe("1 keys");
  await texts.put("second", "");
  await expect.poll(() => root.toJSON()).toBe("2 keys");
  for (let index = 0; index < 10_000; index += 1) await mirror.waitFor((await texts.put(String(index), "")).revision);
  await expect.poll(() => root.toJSON(), { timeout: 10_000 }).toBe("10002 keys");
  expect(sizes.size).toBeLessThan(1_000);
  root.unmount();
  await mirror.close();
});
