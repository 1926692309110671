import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { json } from "@aspenjs/store-kit";
import { afterEach, expect, test, vi } from "vitest";
import { SharedDocument } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { viewKey, viewPrefix } from "../src/views/document-views.ts";

afterEach(() => void vi.restoreAllMocks());

test("a snapshot stays the same object until a value of its view changes", async () => {
  const notes = createMemoryDocument();
  await notes.put("todos/b", "[1]");
  const { subscribe, getSnapshot } = viewPrefix(notes, "todos/", { codec: json() });
  const listener = vi.fn<() => void>();
  subscribe(listener);
  const first = getSnapshot();
  await notes.put("other", "x");
  await notes.put("todos/b", "[1]");
  await notes.delete("todos/none");
  expect(getSnapshot()).toBe(first);
  expect(listener).not.toHaveBeenCalled();
  await notes.put("todos/a", "2");
  expect(listener).toHaveBeenCalledOnce();
  expect([...getSnapshot().keys(), "|", ...first.keys()]).toEqual(["todos/a", "todos/b", "|", "todos/b"]);
  expect(getSnapshot().get("todos/b")).toBe(first.get("todos/b"));
  expect(() => (first as unknown as Map<string, unknown>).clear()).toThrow("read-only");
});

test.each([1, 2, 3])("views equal the document after writes, deletions and revocations (seed %d)", async (seed) => {
  const random = new SeededRandom(seed);
  const notes = createMemoryDocument();
  const guest = createMemoryDocument({ ticket: notes.createTicket() });
  const keys = ["a", "a/", "a/1", "a/2", "a/2/x", "a/\uffff", "a/😀", "b/1"];
  const [often, rarely, one] = [viewPrefix(notes, "a/"), viewPrefix(notes, "a/"), viewKey(notes, "a/2")];
  for (let step = 0; step < 120; step += 1) {
    const writer = random.below(2) === 0 ? notes : guest;
    const key = keys[random.below(keys.length)] ?? "";
    const choice = random.below(10);
    if (choice === 0) await writer.deletePrefix(key);
    else if (choice === 1) await writer.delete(key);
    else await writer.put(key, String(step));
    if (step < 100 && choice < 5) await synchronize(notes, guest);
    if (step === 100) await notes.revoke(guest.author, { keepUntilMs: 0 });
    const listed = notes.list({ prefix: "a/" });
    const expected = await Promise.all(listed.map(async (entry) => [entry.key, await notes.readText(entry.key)]));
    expect([...often.getSnapshot()]).toEqual(expected);
    if (step % 40 === 39) expect([...rarely.getSnapshot()]).toEqual(expected);
    expect(one.getSnapshot().value).toBe(await notes.readText("a/2"));
  }
});

test("a view has more than one page, and reads nothing while it is unused", async () => {
  const notes = createMemoryDocument();
  const codec = { ...json<number>(), decode: vi.fn<() => number>(() => 1) };
  const view = viewPrefix(notes, "", { codec });
  view.subscribe(() => {})();
  await notes.write(Array.from({ length: 1_001 }, (_, index) => ({ kind: "put", key: `${index}`, value: "1" })));
  expect(codec.decode).not.toHaveBeenCalled();
  expect(view.getSnapshot().size).toBe(1_001);
  const list = vi.spyOn(notes, "list");
  await notes.put("0", "2");
  view.getSnapshot();
  expect([codec.decode.mock.calls.length, list.mock.calls.length]).toEqual([1_002, 0]);
});

test("a value that does not decode is absent, and reported once outside of getSnapshot", async () => {
  const notes = createMemoryDocument();
  await notes.put("a", "1");
  const onError = vi.fn<() => void>();
  const { getSnapshot } = viewKey(notes, "a", { codec: json(), onError });
  expect(getSnapshot().value).toBe(1);
  await notes.put("a", "{");
  expect([getSnapshot(), onError.mock.calls]).toEqual([{ value: undefined, isLoading: false, error: undefined }, []]);
  await notes.put("b", "1");
  getSnapshot();
  await notes.put("b", "2");
  expect(onError.mock.calls).toMatchObject([[{ code: "unsupported", details: { key: "a" } }]]);
});

test("a key keeps its value until the content of a large one has arrived", async () => {
  const notes = createMemoryDocument({ values: createMemoryBlobStore() });
  const values = createMemoryBlobStore();
  const copy = createMemoryDocument({ ticket: notes.createTicket(), values });
  const { subscribe, getSnapshot } = viewKey(copy, "a");
  let seen = getSnapshot();
  subscribe(() => void (seen = getSnapshot()));
  await copy.put("a", "small");
  await synchronize(notes, copy);
  const large = "x".repeat(5_000);
  await notes.put("a", large);
  await synchronize(notes, copy);
  expect(seen).toEqual({ value: "small", isLoading: true, error: undefined });
  const { hash } = await values.add(new TextEncoder().encode(large));
  copy.replica.setMissing(copy.replica.set.lastPosition, hash, false);
  await expect.poll(() => seen).toEqual({ value: large, isLoading: false, error: undefined });
});

test("a slow read of a large value does not replace a later value", async () => {
  const values = createMemoryBlobStore();
  const notes = createMemoryDocument({ values });
  const slow = Promise.withResolvers<Uint8Array>();
  vi.spyOn(values, "read").mockReturnValue(slow.promise);
  const { getSnapshot } = viewKey(notes, "a");
  await notes.put("a", "x".repeat(5_000));
  expect(getSnapshot().isLoading).toBe(true);
  await notes.put("a", "later");
  slow.resolve(new Uint8Array(5_000));
  await expect.poll(() => getSnapshot().isLoading).toBe(false);
  expect(getSnapshot().value).toBe("later");
});

test("a view reads everything again after a full storage has undone changes", async () => {
  const notes = createMemoryDocument();
  await notes.put("a", "1");
  const { getSnapshot } = viewPrefix(notes, "");
  expect(getSnapshot().size).toBe(1);
  vi.spyOn(notes, "list").mockReturnValue([]);
  vi.spyOn(notes.replica, "undoCount", "get").mockReturnValue(1);
  expect(getSnapshot().size).toBe(0);
});

test("closing and failures show in the snapshot, which keeps its content", async () => {
  const store = new MemoryStore();
  const [closing, failing] = [createMemoryDocument(), new SharedDocument(store)];
  await Promise.all([closing.put("a", "1"), failing.put("a", "1")]);
  const [closed, failed] = [viewPrefix(closing, ""), viewPrefix(failing, "")];
  const listener = vi.fn<() => void>();
  closed.subscribe(listener);
  failed.getSnapshot();
  await closing.close();
  await expect.poll(() => listener.mock.calls.length).toBe(1);
  vi.spyOn(store, "flush").mockRejectedValue(new AspenError("corrupt", "damaged"));
  await expect(failing.put("a", "2")).rejects.toThrow("damaged");
  const snapshots = [closed.getSnapshot(), failed.getSnapshot()];
  expect(snapshots.flatMap((each) => [each.error?.code, each.get("a")])).toEqual([
    "shutting_down",
    "1",
    "corrupt",
    "1",
  ]);
  expect(failed.getSnapshot()).toBe(snapshots[1]);
});

test.each([[{ prefix: "a" }], ["a", json()], ["a", { codec: json }]])(
  "viewPrefix(document, %j, …) shows the right call",
  (...given) => {
    expect(() => viewPrefix(createMemoryDocument(), ...(given as unknown as [string]))).toThrow("viewPrefix(document");
  },
);

test("listeners see a write before its call returns, and never an earlier one afterwards", async () => {
  const notes = createMemoryDocument({ values: createMemoryBlobStore() });
  const { subscribe, getSnapshot } = viewKey(notes, "a");
  const seen: unknown[] = [];
  subscribe(() => void seen.push(getSnapshot().value?.length));
  vi.spyOn(performance, "now").mockReturnValue(0);
  const writes = [1, 5_000, 2].map((length) => notes.put("a", "x".repeat(length)));
  expect(seen).toEqual([1, 5_000, 2]);
  await Promise.all(writes);
  expect([seen, getSnapshot().value]).toEqual([[1, 5_000, 2], "xx"]);
});

test("a view shows writes and deletions at once, and takes back those that fail", async () => {
  const notes = createMemoryDocument();
  const reader = createMemoryDocument({ ticket: notes.createTicket({ grants: [{ access: "read" }] }) });
  await notes.put("a/1", "stored");
  await synchronize(notes, reader);
  const { getSnapshot } = viewPrefix(reader, "a/");
  getSnapshot();
  const writes = [reader.put("a/2", ""), reader.deletePrefix("a"), reader.put("a/3", ""), reader.put("b", "")];
  expect([...getSnapshot().keys()]).toEqual(["a/3"]);
  await Promise.allSettled(writes);
  expect([...getSnapshot()]).toEqual([["a/1", "stored"]]);
});
