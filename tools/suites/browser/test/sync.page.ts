/// <reference lib="dom" />
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { deleteDocument, openDocument } from "@aspenjs/docs-crdt/indexeddb";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { syncDocument, type SyncHandle } from "@aspenjs/embedded";
import { sampleValue } from "./sample-value.ts";

const VALUES_DATABASE = "aspen-document/notes:values";
let notes: SharedDocument;
let sync: SyncHandle;

export async function start(ticket?: string): Promise<void> {
  notes = await openDocument({ name: "notes", ...(ticket !== undefined && { ticket }) });
  sync = await syncDocument(notes);
}

/** Synchronizes a replica that is kept in memory, which also works in a page that is not a secure context. */
export async function startInMemory(ticket: string): Promise<{ readonly isSecureContext: boolean }> {
  notes = createMemoryDocument({ ticket, wallMs: Date.now });
  sync = await syncDocument(notes);
  return { isSecureContext };
}

export const close = () => notes.close();
export const deleteReplica = () => deleteDocument({ name: "notes" });
export const put = (key: string, value: string) => notes.put(key, value);
export const putLarge = (key: string, seed: number, byteLength: number) =>
  notes.put(key, sampleValue(seed, byteLength));
export const remove = (key: string) => notes.delete(key);
export const readText = (key: string) => notes.readText(key);
export const fingerprint = () => notes.fingerprint;
export const whenSynced = () => sync.whenSynced();

export function state(): { readonly kind: string; readonly message?: string } {
  const snapshot = sync.getSnapshot();
  return { kind: snapshot.kind, ...("error" in snapshot && { message: snapshot.error.message }) };
}

/** Resolves when the synchronization reports a failure. It only subscribes, and does not read or write the document. */
export function nextFailure(): Promise<ReturnType<typeof state>> {
  return new Promise((resolve) => {
    const check = (): void => void (sync.getSnapshot().kind === "failed" && resolve(state()));
    sync.subscribe(check);
    check();
  });
}

/** Waits until the key and its large value have arrived, and returns whether the value has the expected bytes. */
export async function hasLarge(key: string, seed: number, byteLength: number): Promise<boolean> {
  for await (const { entry } of notes.changes()) if (entry.key === key) break;
  await notes.waitForContent(key);
  const value = await notes.read(key);
  const expected = sampleValue(seed, byteLength);
  return value?.byteLength === byteLength && value.every((byte, index) => byte === expected[index]);
}

/** Synchronizes a new replica, and measures the longest time in which the page could not have handled a click. */
export async function timeFirstSync(ticket: string) {
  const startMs = performance.now();
  let lastMs = startMs;
  let longestMs = 0;
  const timer = setInterval(() => {
    longestMs = Math.max(longestMs, performance.now() - lastMs);
    lastMs = performance.now();
  });
  let nativeChecks = 0;
  const verify = crypto.subtle.verify.bind(crypto.subtle);
  crypto.subtle.verify = (...parameters) => {
    nativeChecks += 1;
    return verify(...parameters);
  };
  await start(ticket);
  await sync.whenSynced();
  clearInterval(timer);
  return { totalMs: performance.now() - startMs, longestMs, nativeChecks, entryCount: notes.entryCount };
}

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(new Error(String(request.error)));
  });
}

async function withStoredValues<Result>(work: (values: IDBObjectStore) => Promise<Result>): Promise<Result> {
  const database = await resultOf(indexedDB.open(VALUES_DATABASE));
  return work(database.transaction("values", "readwrite").objectStore("values")).finally(() => database.close());
}

export const countStoredValues = () => withStoredValues((values) => resultOf(values.count()));

export function damageStoredValues(): Promise<void> {
  return withStoredValues(async (values) => {
    for (const hash of await resultOf(values.getAllKeys())) {
      const bytes: Uint8Array = await resultOf(values.get(hash));
      await resultOf(values.put(bytes.fill(1, 9_000, 9_001), hash));
    }
  });
}

const proceeding = Promise.withResolvers<void>();
let pausedWrite: Promise<void>;

/**
 * Begins to write a large value, and resolves when its bytes are stored. The document's entry that refers to them is
 * not written until `finishWrite` is called.
 */
export function beginWrite(key: string, seed: number, byteLength: number): Promise<void> {
  const { values } = notes;
  if (values === undefined) throw new Error("the document has no store of values");
  const add = values.add.bind(values);
  return new Promise((resolve) => {
    values.add = async (bytes) => {
      const added = await add(bytes);
      resolve();
      await proceeding.promise;
      return added;
    };
    pausedWrite = putLarge(key, seed, byteLength);
  });
}

export function finishWrite(): Promise<void> {
  proceeding.resolve();
  return pausedWrite;
}

/** Resolves after this tab's next attempt to collect garbage, that is, stored values to which no entry refers. */
export function nextCollection(): Promise<void> {
  const request = navigator.locks.request.bind(navigator.locks) as (...parameters: unknown[]) => Promise<unknown>;
  return new Promise((resolve) => {
    const observed = (name: string, options: LockOptions, ...rest: unknown[]): Promise<unknown> => {
      const result = request(name, options, ...rest);
      return name === VALUES_DATABASE && options.ifAvailable === true ? result.finally(resolve) : result;
    };
    Object.assign(navigator.locks, { request: observed });
  });
}
