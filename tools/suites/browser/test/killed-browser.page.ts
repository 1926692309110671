/// <reference lib="dom" />
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { openDocument } from "@aspenjs/docs-crdt/indexeddb";
import { syncDocument } from "@aspenjs/embedded";
import { findInconsistency } from "../../../../packages/docs-crdt/src/document/consistency.ts";
import { openStore } from "../../../../packages/docs-crdt/src/indexeddb/open-store.ts";
import { sampleValue } from "./sample-value.ts";

const PARTS = [0, 1, 2, 3];
let notes: SharedDocument;

export async function open(ticket?: string): Promise<void> {
  notes = await openDocument({ name: "notes", ...(ticket !== undefined && { ticket }) });
}

/**
 * Returns the value for one part of a write. Every fifth write has a large value. About 15 writes fill the store's log,
 * which is then compacted into a segment.
 */
function valueOf(name: string, part: number): Uint8Array {
  const number = Number(name.split("/").at(-1));
  return sampleValue(PARTS.length * number + part, number % 5 === 0 && part === 0 ? 70_000 : 4_000);
}

export function write(name: string): Promise<void> {
  return notes.write(PARTS.map((part) => ({ kind: "put", key: `${name}:${part}`, value: valueOf(name, part) })));
}

/** Simulates a slow disk: each writing transaction must wait for another one that keeps its object stores busy. */
export function delayCommits(delayMs: number): void {
  const begin = Reflect.get(IDBDatabase.prototype, "transaction");
  IDBDatabase.prototype.transaction = function (this: IDBDatabase, names, mode, options) {
    if (mode === "readwrite") {
      const busy = begin.call(this, names, mode);
      const store = busy.objectStore(busy.objectStoreNames[0] ?? "");
      const endMs = performance.now() + delayMs;
      const ask = (): void => {
        if (performance.now() < endMs) store.count().addEventListener("success", ask);
      };
      ask();
    }
    return begin.call(this, names, mode, options);
  };
}

/**
 * Writes endlessly, and reports each acknowledged write to the global function `acknowledge`, which the test provides.
 */
export function writeForEver(prefix: string): void {
  void (async () => {
    for (let number = 0; ; number += 1) {
      await write(`${prefix}/${number}`);
      void Reflect.get(globalThis, "acknowledge")(`${prefix}/${number}`);
    }
  })();
}

/**
 * Checks the stored replica, and returns the names of the writes that it holds.
 * @throws if a write is incomplete, or the stored rows contradict each other
 */
export async function examine(): Promise<string[]> {
  const names = new Set(notes.list().map(({ key }) => key.split(":")[0] ?? ""));
  for (const name of names) {
    for (const part of PARTS) {
      const value = await notes.read(`${name}:${part}`);
      if (value?.join() !== valueOf(name, part).join()) throw new Error(`part ${part} of ${name} is missing or wrong`);
    }
  }
  const store = await openStore("aspen-document/notes");
  const problem = findInconsistency(store);
  await store.close();
  if (problem !== undefined) throw new Error(problem);
  return [...names];
}

export async function synchronize(): Promise<void> {
  await (await syncDocument(notes)).whenSynced();
}

export const fingerprint = () => notes.fingerprint;
