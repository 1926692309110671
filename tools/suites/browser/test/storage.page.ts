/// <reference lib="dom" />
import type { SharedDocument, SortedStore } from "@aspenjs/docs-crdt";
import { deleteDocument, openDocument } from "@aspenjs/docs-crdt/indexeddb";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { documentStoreCases } from "@aspenjs/docs-crdt/testing";
import { LOG_LIMITS } from "../../../../packages/docs-crdt/src/indexeddb/log/log-limits.ts";
import { openStore } from "../../../../packages/docs-crdt/src/indexeddb/open-store.ts";

/**
 * Storage limits so small that every segment is read on demand instead of kept in memory, and few blocks are cached.
 */
const SMALL_LIMITS = {
  ...LOG_LIMITS,
  logBytesTarget: 20_000,
  blockBytesTarget: 4_000,
  loadedSegmentBytesMax: 0,
  cacheBytesMax: 40_000,
};

let notes: SharedDocument;
let isFreezing = false;
const connections: IDBDatabase[] = [];

function wrap<Target extends object>(target: Target, name: keyof Target, before: (...all: never[]) => void) {
  const original = target[name] as (...rest: unknown[]) => unknown;
  Reflect.set(target, name, function (this: unknown, ...rest: unknown[]) {
    before(...([this, ...rest] as never[]));
    return original.apply(this, rest);
  });
}

wrap(IDBDatabase.prototype, "transaction", (connection: IDBDatabase) => {
  if (!connections.includes(connection)) connections.push(connection);
});

let synchronousReads = 0;
if (typeof document === "undefined") {
  wrap(Reflect.get(globalThis, "FileReaderSync").prototype, "readAsArrayBuffer", () => (synchronousReads += 1));
  addEventListener("message", () => void runSuite("small").then(postMessage, (error) => postMessage(String(error))));
} else {
  wrap(XMLHttpRequest.prototype, "send", () => (synchronousReads += 1));
}

/** @returns how many cases have passed, and how many synchronous reads they made */
export async function runSuite(sizes: "usual" | "small"): Promise<{ passed: number; synchronousReads: number }> {
  synchronousReads = 0;
  let passed = 0;
  for (const { name, run } of documentStoreCases) {
    const prefix = crypto.randomUUID();
    const stores: SortedStore[] = [];
    const open = async (of: string): Promise<SortedStore> => {
      const store = await openStore(`${prefix} ${of}`, sizes === "small" ? SMALL_LIMITS : LOG_LIMITS);
      stores.push(store);
      return store;
    };
    await run({ open }).catch((error: Error) => Promise.reject(new Error(`${name}: ${error.stack}`)));
    for (const store of stores) await store.close();
    passed += 1;
  }
  return { passed, synchronousReads };
}

export function runSuiteInWorker(): Promise<Awaited<ReturnType<typeof runSuite>>> {
  const worker = new Worker("/page.js", { type: "module" });
  worker.postMessage("run");
  return new Promise((resolve, reject) => {
    worker.addEventListener("message", ({ data }) =>
      typeof data === "string" ? reject(new Error(data)) : resolve(data),
    );
    worker.addEventListener("error", () => reject(new Error("the worker has failed")));
  });
}

/**
 * Lets a reader fall behind a writer, which replaces the segments that the reader uses.
 * @returns the distinct values that the reader sees while it is behind, and after it has caught up
 */
export async function readBehind(): Promise<number[][]> {
  BroadcastChannel.prototype.postMessage = () => {};
  const writer = await openStore("aspen-document/behind", SMALL_LIMITS);
  const writeAll = async (value: number): Promise<void> => {
    const keys = Array.from({ length: 100 }, (_, key) => Uint8Array.of(key));
    await writer.inTurn(() => keys.forEach((key) => writer.put(key, new Uint8Array(2_000).fill(value))));
  };
  await writeAll(1);
  while ((await storedCounts("behind")).segments === 0);
  const reader = await openStore("aspen-document/behind", SMALL_LIMITS);
  for (const value of [2, 3]) await writeAll(value);
  await writer.close();
  const all = { from: Uint8Array.of(), before: Uint8Array.of(255), limit: 100 };
  const values = (): number[] => [...new Set(reader.range(all).map(({ value }) => value[0] ?? 0))];
  const behind = values();
  await reader.flush();
  return [behind, values()];
}

/**
 * Writes while IndexedDB refuses `Blob` values, as it does in a private window of Safari.
 * @returns how many segments are stored afterwards
 */
export async function writeWithoutBlobs(): Promise<number> {
  wrap(IDBObjectStore.prototype, "put", (_: unknown, value: { body?: unknown }) => {
    if (value.body instanceof Blob) throw new DOMException("Error preparing Blob/File data", "UnknownError");
  });
  await open("no-blobs");
  await notes.write(Array.from({ length: 100 }, (_, at) => ({ kind: "put", key: `${at}`, value: "x".repeat(4_000) })));
  await notes.close();
  await open("no-blobs");
  return (await storedCounts("no-blobs")).segments;
}

export async function open(name: string, ticket?: string): Promise<{ id: string; author: string }> {
  // A write reads the clock while it holds the lock that the tabs share, so this is where `putFrozen` stops the page.
  const wallMs = (): number => {
    if (isFreezing) freeze();
    return Date.now();
  };
  notes = await openDocument({ name, wallMs, ...(ticket !== undefined && { ticket }) });
  return { id: notes.id, author: notes.author };
}

/**
 * Opens the same document many times at once, and writes one key through each. Like a separate tab, each has its own
 * database connection, broadcast channel and lock requests.
 * @returns the document id that each one saw
 */
export function openConcurrently(prefix: string, count: number): Promise<string[]> {
  const visit = async (_: unknown, number: number): Promise<string> => {
    const replica = await openDocument({ name: "crowd" });
    await replica.put(`${prefix}/${number}`, "x");
    await replica.close();
    return replica.id;
  };
  return Promise.all(Array.from({ length: count }, visit));
}

export const close = (): Promise<void> => notes.close();
export const remove = (name: string): Promise<void> => deleteDocument({ name });
export const put = (key: string, value: string): Promise<void> => notes.put(key, value);
export const read = (key: string): Promise<string | undefined> => notes.readText(key);
export const state = () => ({ entryCount: notes.entryCount, fingerprint: notes.fingerprint });
export const missing = (keys: readonly string[]): string[] => keys.filter((key) => notes.get(key) === undefined);

export function tickets(): [string, string] {
  const owner = createMemoryDocument();
  return [owner.createTicket(), owner.createTicket()];
}

/** Writes `count` keys: the first half one by one, and the second half concurrently. */
export async function putMany(prefix: string, count: number): Promise<void> {
  const keys = Array.from({ length: count }, (_, number) => `${prefix}/${number}`);
  for (const key of keys.slice(0, count / 2)) await notes.put(key, key);
  await Promise.all(keys.slice(count / 2).map((key) => notes.put(key, key)));
}

/** Writes `count` entries of about 4 kB each in a single commit. */
export function writeLarge(prefix: string, count: number): Promise<void> {
  const value = (): Uint8Array => crypto.getRandomValues(new Uint8Array(4_000));
  return notes.write(
    Array.from({ length: count }, (_, at) => ({ kind: "put", key: `${prefix}/${at}`, value: value() })),
  );
}

/**
 * Writes endlessly, and reports each acknowledged key to the global function `acknowledge`, which the test provides.
 */
export function putForEver(prefix: string): void {
  void (async () => {
    for (let number = 0; ; number += 1) {
      await notes.put(`${prefix}/${number}`, "x".repeat(4_000));
      void Reflect.get(globalThis, "acknowledge")(`${prefix}/${number}`);
    }
  })();
}

/** Writes values that cannot be compressed. @returns the keys that were stored, and the first refusal */
export async function putUntilRefused(): Promise<{ keys: string[]; refused: string; code: unknown; message: string }> {
  for (const keys: string[] = []; ;) {
    const key = `filling/${keys.length}`;
    try {
      await notes.put(key, crypto.getRandomValues(new Uint8Array(4_000)));
      keys.push(key);
    } catch (error) {
      return { keys, refused: key, code: Reflect.get(error as Error, "code"), message: (error as Error).message };
    }
  }
}

/** Follows `changes()` until it has seen this many keys. */
export async function follow(count: number): Promise<number> {
  const keys = new Set<string>();
  for await (const { entry } of notes.changes()) if (keys.add(entry.key).size === count) break;
  return keys.size;
}

/** Writes a key, and blocks the page while it holds the write lock, until the test answers a request for `/freeze`. */
export function putFrozen(key: string): Promise<void> {
  isFreezing = true;
  return notes.put(key, key);
}

function freeze(): void {
  isFreezing = false;
  const request = new XMLHttpRequest();
  request.open("GET", "/freeze", false);
  request.send();
}

export async function storedCounts(name: string): Promise<{ records: number; segments: number }> {
  const connection = await resultOf(indexedDB.open(`aspen-document/${name}`));
  const count = (store: string): Promise<number> => resultOf(connection.transaction(store).objectStore(store).count());
  const counts = { records: await count("records"), segments: await count("segments") };
  connection.close();
  return counts;
}

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
}

/** Closes all IndexedDB connections, as a browser does to a suspended tab. */
export function breakConnections(): void {
  for (const connection of connections) connection.close();
}

export async function upgradeFormat(name: string): Promise<void> {
  (await resultOf(indexedDB.open(`aspen-document/${name}`, 2))).close();
}

export function removeLocks(): void {
  Reflect.deleteProperty(Navigator.prototype, "locks");
}
