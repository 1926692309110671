// The decisions of the store, on a map in the place of IndexedDB. The tests of tools/suites/browser run it on the real one.
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { afterEach, expect, test, vi } from "vitest";
import { limits } from "../../limits.ts";
import { createMemoryDocument } from "../../memory/create-memory-document.ts";
import { IndexedDbValues } from "./indexeddb-values.ts";
import { deleteWithValues, ValueDatabase } from "./value-database.ts";
import { collectValueGarbage } from "./value-garbage.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

function createReplica() {
  const records = new Map<string, Uint8Array | "unreadable">();
  const objectStore = {
    put: (bytes: Uint8Array, hash: string) => records.set(hash, bytes),
    delete: (hash: string) => records.delete(hash),
    getAllKeys: () => ({ result: [...records.keys()] }),
    get(hash: string) {
      const result = records.get(hash);
      if (result === "unreadable") throw new AspenError("corrupt", "the browser has lost the value");
      const request = { result, onsuccess: (): void => {} };
      queueMicrotask(() => request.onsuccess());
      return request;
    },
  };
  const transact = vi.spyOn(ValueDatabase.prototype, "transact").mockImplementation(async (_mode, work) => {
    const result = await Promise.resolve(work(objectStore as unknown as IDBObjectStore));
    return result();
  });
  let holderCount = 0;
  const request = async (_name: string, { ifAvailable = false }, work: (lock: object | null) => Promise<unknown>) => {
    if (ifAvailable && holderCount > 0) return await work(null);
    holderCount += 1;
    return await work({}).finally(() => (holderCount -= 1));
  };
  vi.stubGlobal("navigator", { locks: { request } });
  const values = new IndexedDbValues("notes");
  return { records, transact, values, document: createMemoryDocument({ values }) };
}

test("DV1: no entry is written without its value, and a view is stored as it was at the call", async () => {
  const { records, transact, values, document } = createReplica();
  transact.mockRejectedValueOnce(new AspenError("disk_full", "the storage is full"));
  await expect(document.put("photo", new Uint8Array(5_000))).rejects.toMatchObject({ code: "disk_full" });
  expect(document.get("photo")).toBeUndefined();
  const buffer = new Uint8Array(100_000).fill(7);
  const adding = values.add(buffer.subarray(0, 5_000));
  buffer.fill(8);
  const { hash } = await adding;
  expect(await values.read(hash)).toEqual(new Uint8Array(5_000).fill(7));
  expect(records.get(hash)).toHaveProperty("buffer.byteLength", 5_000);
});

test.each([new Uint8Array(5_000).fill(1), "unreadable" as const])(
  "DV1: a damaged value becomes a missing one (%#)",
  async (damaged) => {
    const { records, document } = createReplica();
    await document.put("photo", new Uint8Array(5_000));
    for (const hash of records.keys()) records.set(hash, damaged);
    await expect(document.read("photo")).rejects.toThrow(/it was damaged/);
    expect([records.size, document.missingContentCount]).toEqual([0, 1]);
  },
);

test("DV2: values that no entry names are removed, but not while a write is under way", async () => {
  const { records, values, document } = createReplica();
  const clock = createVirtualClock();
  const collecting = collectValueGarbage(values, document, clock);
  await document.put("photo", new Uint8Array(5_000));
  await document.put("photo", new Uint8Array(6_000));
  const writing = Promise.withResolvers<void>();
  const protecting = values.protect(() => writing.promise);
  await clock.advance(3 * limits.valueGarbageDelayMs);
  expect(records.size).toBe(2);
  writing.resolve();
  await protecting;
  await clock.advance(limits.valueGarbageDelayMs);
  expect([records.size, (await document.read("photo"))?.byteLength]).toEqual([1, 6_000]);
  await document.put("other", new Uint8Array(7_000));
  await document.close();
  await collecting;
  expect(clock.pendingTimers).toBe(0);
});

test("DI5: writes and deletions give up when a frozen tab holds the lock of the values", async () => {
  const { document } = createReplica();
  vi.useFakeTimers();
  const request = (_name: string, { signal }: LockOptions) =>
    new Promise((_resolve, reject) => signal?.addEventListener("abort", () => reject(signal.reason as Error)));
  vi.stubGlobal("navigator", { locks: { request } });
  const deleting = deleteWithValues("notes", () => expect.unreachable());
  const outcomes = Promise.allSettled([document.put("a", new Uint8Array(5_000)), deleting, document.put("a", "1")]);
  await vi.advanceTimersByTimeAsync(limits.valueLockWaitMsMax);
  const timeout = { reason: { code: "timeout" } };
  expect(await outcomes).toMatchObject([timeout, timeout, { status: "fulfilled" }]);
});

test("a visit of one second removes the values that earlier visits have left", async () => {
  const { records, values, document } = createReplica();
  const clock = createVirtualClock();
  await values.add(new Uint8Array(5_000));
  const collecting = collectValueGarbage(values, document, clock);
  await clock.advance(1_000);
  expect(records.size).toBe(0);
  await document.close();
  await collecting;
});
