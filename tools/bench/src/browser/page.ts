/// <reference lib="dom" />
/** The part of `bench browser` that runs in Chromium. */
import { openDocument } from "@aspenjs/docs-crdt/indexeddb";
import { IndexeddbPersistence, storeState } from "y-indexeddb";
import * as Y from "yjs";
import { decodeBlock } from "../../../../packages/docs-crdt/src/indexeddb/log/block.ts";
import type { LogStore } from "../../../../packages/docs-crdt/src/indexeddb/log/log-store.ts";
import { databaseNameOf, openStore } from "../../../../packages/docs-crdt/src/indexeddb/open-store.ts";
import { keyOf, NAME, valueOf } from "./entries.ts";

/** The number of single writes after the document is filled, so that opening it also has a log to read. */
const LAST_WRITE_COUNT = 50;
const PAGE_ENTRIES = 100;

export type System = "aspen" | "aspenLoaded" | "yjs";

interface Replica {
  read(key: string): Promise<string | undefined>;
  write(key: string, value: string): Promise<void>;
}

let filling: Promise<LogStore> | undefined;
let replica: Replica | undefined;

/** Does nothing. The benchmark calls it to wait until the page has run this script. */
export function loaded(): void {}

export async function commitRows(block: Uint8Array): Promise<void> {
  const store = await (filling ??= openStore(databaseNameOf({ name: NAME })));
  const rows = decodeBlock(block, []).rows();
  const apply = (): void => rows.forEach(({ key, value }) => (value ? store.put(key, value) : store.delete(key)));
  await store.inTurn(() => store.transaction(apply));
}

/** Completes Aspen's document and fills that of Yjs, which gets its best case: one author and a single update. */
export async function finishFilling(count: number): Promise<void> {
  await (await filling)?.close();
  const notes = await openDocument({ name: NAME });
  for (let number = 0; number < LAST_WRITE_COUNT; number += 1) await notes.put(keyOf(number), valueOf(number));
  await notes.close();

  const ydoc = new Y.Doc();
  const persistence = await new IndexeddbPersistence(NAME, ydoc).whenSynced;
  ydoc.transact(() => {
    for (let number = 0; number < count; number += 1) ydoc.getMap().set(keyOf(number), valueOf(number));
  });
  await storeState(persistence, true);
  await persistence.destroy();
}

/** @returns the milliseconds until the value of one key is there */
export async function openAndRead(system: System, number: number): Promise<number> {
  if (system === "aspenLoaded") {
    const policy = { httpEquiv: "content-security-policy", content: "connect-src 'none'" };
    document.head.append(Object.assign(document.createElement("meta"), policy));
  }
  const startMs = performance.now();
  replica = system === "yjs" ? await openYjs() : await openAspen();
  await check(number);
  return performance.now() - startMs;
}

/** Reads 100 keys from all over the document, and returns the milliseconds that this took. */
export async function readScattered(count: number): Promise<number> {
  const startMs = performance.now();
  for (let index = 0; index < PAGE_ENTRIES; index += 1) await check((index * 61_803) % count);
  return performance.now() - startMs;
}

export async function writeOne(number: number): Promise<number> {
  const startMs = performance.now();
  await replica?.write(keyOf(number), valueOf(number));
  return performance.now() - startMs;
}

async function check(number: number): Promise<void> {
  if ((await replica?.read(keyOf(number))) !== valueOf(number)) throw new Error(`${keyOf(number)} has a wrong value`);
}

async function openAspen(): Promise<Replica> {
  const notes = await openDocument({ name: NAME });
  return { read: (key) => notes.readText(key), write: (key, value) => notes.put(key, value) };
}

async function openYjs(): Promise<Replica> {
  const ydoc = new Y.Doc();
  const persistence = await new IndexeddbPersistence(NAME, ydoc).whenSynced;
  const map = ydoc.getMap<string>();
  return {
    read: (key) => Promise.resolve(map.get(key)),
    // y-indexeddb does not report when an update is stored, but a later transaction on its object store waits for it.
    write: (key, value) =>
      new Promise((resolve) => {
        map.set(key, value);
        persistence.db
          ?.transaction("updates")
          .objectStore("updates")
          .count()
          .addEventListener("success", () => resolve());
      }),
  };
}
