// The reactions to events of IndexedDB that a real browser cannot be made to send.
import { afterEach, expect, test, vi } from "vitest";
import { limits } from "../limits.ts";
import { Database } from "./database.ts";
import { ValueDatabase } from "./values/value-database.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("DI6: an idle tab learns that its copy is gone, although the first attempts to connect again fail", async () => {
  vi.useFakeTimers();
  const connection = Object.assign(new EventTarget(), { name: "notes", objectStoreNames: [], close: () => {} });
  const events = ["success", "error", "error", "upgradeneeded"];
  const open = (): EventTarget => {
    const request = Object.assign(new EventTarget(), { result: connection, error: new Error("it is being cleared") });
    queueMicrotask(() => request.dispatchEvent(new Event(events.shift() ?? "")));
    return request;
  };
  vi.stubGlobal("indexedDB", { open });
  const losses: string[] = [];
  (await Database.open("notes", true)).onLoss(({ code }) => losses.push(code));
  connection.dispatchEvent(new Event("close"));
  await vi.advanceTimersByTimeAsync(3 * limits.retryMsMin);
  expect([losses, vi.getTimerCount()]).toEqual([["not_found"], 0]);
});

test("DI5: a transaction of large values is committed without a further task of its tab", async () => {
  const commit = vi.fn<() => void>(() => queueMicrotask(() => transaction.oncomplete()));
  const transaction = { objectStore: () => ({}), commit, oncomplete: (): void => {} };
  const result = Object.assign(new EventTarget(), { transaction: () => transaction });
  const request = { result, onsuccess: (): void => {} };
  vi.stubGlobal("indexedDB", { open: () => (queueMicrotask(() => request.onsuccess()), request) });
  expect(await new ValueDatabase("notes").transact("readwrite", () => () => "done")).toBe("done");
});

test.each(["rows", "values"])("DI6: a transaction of %s that gets no event ends with its connection", async (kind) => {
  const begun = Promise.withResolvers<void>();
  const db = Object.assign(new EventTarget(), { name: "notes", objectStoreNames: [], close: () => {} });
  const transaction = Object.assign(new EventTarget(), { db, objectStore: () => ({}), commit: begun.resolve });
  const open = (): EventTarget => {
    const result = Object.assign(db, { transaction: () => transaction });
    const request = Object.assign(new EventTarget(), { result, onsuccess: (): void => {} });
    queueMicrotask(() => (request.dispatchEvent(new Event("success")), request.onsuccess()));
    return request;
  };
  vi.stubGlobal("indexedDB", { open });
  const database = kind === "rows" ? await Database.open("notes", true) : new ValueDatabase("notes");
  const running = database.transact("readwrite", () => () => "done");
  await begun.promise;
  db.dispatchEvent(new Event("close"));
  await expect(running).rejects.toThrow("the connection was closed");
});
