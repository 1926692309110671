/// <reference lib="dom" />
/**
 * Test code that must run everywhere: on Node.js, in a `vm` context without Node.js's APIs, in a page and in a worker.
 */
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { blobStoreCases } from "@aspenjs/blobs/testing";
import { SharedDocument, synchronize } from "@aspenjs/docs-crdt";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import { documentStoreCases } from "@aspenjs/docs-crdt/testing";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { bytesToHex, hexToBytes } from "@aspenjs/runtime/internal";
import { ed25519BackgroundVerifier, ed25519Verifier } from "@aspenjs/runtime/internal/crypto";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { failingCases, keyValueStoreCases } from "@aspenjs/store-tests";
import {
  malformedVectors,
  mixedOrderVectors,
  smallOrderVectors,
} from "../../../../packages/runtime/test/signature-vectors.ts";

type Rows = readonly (readonly [key: string, value: string])[];

/** Writes the value `=KEY` for each key into a new document, and returns the store's raw rows and the fingerprint. */
export async function writeDocument(keys: readonly string[]): Promise<{ rows: Rows; fingerprint: string }> {
  const store = new MemoryStore();
  const document = new SharedDocument(store, {});
  for (const key of keys) await document.put(key, `=${key}`);
  const rows = store.range({ from: new Uint8Array(0), before: Uint8Array.of(0xff), limit: 1_000 });
  return {
    rows: rows.map(({ key, value }) => [bytesToHex(key), bytesToHex(value)]),
    fingerprint: document.fingerprint,
  };
}

/**
 * Opens a document from raw rows, synchronizes it to a new replica, and reads from that. The new replica has verified
 * the signatures and computed the fingerprint itself.
 */
export async function copyDocument(rows: Rows, keys: readonly string[]): Promise<object> {
  const store = new MemoryStore();
  store.transaction(() => {
    for (const [key, value] of rows) store.put(hexToBytes(key), hexToBytes(value));
  });
  const document = new SharedDocument(store, {});
  const replica = createMemoryDocument({ ticket: document.createTicket() });
  await synchronize(replica, document);
  const values = await Promise.all(keys.map(async (key) => (await replica.readText(key))?.slice(1)));
  return { fingerprint: replica.fingerprint, values };
}

export async function failingAcceptanceCases(): Promise<string[]> {
  const failing = [
    ...(await failingCases(keyValueStoreCases, () => {
      const clock = createVirtualClock();
      return { store: createMemoryKeyValueStore({ clock }), pass: (durationMs) => clock.advance(durationMs) };
    })),
    ...(await failingCases(documentStoreCases, () => {
      const stores = new Map<string, MemoryStore>();
      const open = (name: string): Promise<MemoryStore> => {
        const store = stores.get(name) ?? new MemoryStore();
        stores.set(name, store);
        return Promise.resolve(store);
      };
      return { open };
    })),
    ...(await failingCases(blobStoreCases, () => ({
      open: (options) => Promise.resolve(createMemoryBlobStore(options)),
    }))),
  ];
  return failing.map(({ name, error }) => `${name}: ${String(error)}`);
}

/** Returns how many acceptance cases fail for a store that forgets everything when it is closed. */
export async function casesThatNoticeLoss(): Promise<number> {
  return (await failingCases(documentStoreCases, () => ({ open: () => Promise.resolve(new MemoryStore()) }))).length;
}

export async function misjudgedSignatures(): Promise<string[]> {
  const wrong: string[] = [];
  const vectors = [...malformedVectors(), ...mixedOrderVectors(), ...smallOrderVectors()];
  for (const { name, publicKey, message, signature, isValid } of vectors) {
    if (ed25519Verifier(publicKey)(message, signature) !== isValid) wrong.push(name);
    if ((await ed25519BackgroundVerifier?.(publicKey)(message, signature)) !== isValid) {
      wrong.push(`WebCrypto: ${name}`);
    }
  }
  return wrong;
}

/** Schedules and cancels callbacks on the system clock, and returns their names in the order in which they ran. */
export async function clockEvents(): Promise<string[]> {
  const clock = createSystemClock();
  const events: string[] = [];
  await new Promise<void>((resolve) => {
    const cancelFirst = clock.setTimer(0, () => events.push("cancelled timer"));
    clock.defer(() => {
      events.push("first");
      clock.soon?.(() => events.push("soon"));
    });
    clock.defer(() => {
      events.push("second");
      // The second timer is due already when the first one cancels it.
      clock.setTimer(1, () => cancelSecond());
      const cancelSecond = clock.setTimer(1, () => events.push("cancelled timer"));
      clock.setTimer(1 + createSystemRandom().below(5), resolve);
    });
    cancelFirst();
  });
  return events;
}

export async function clockEventsInWorker(): Promise<string[]> {
  const worker = new Worker("/page.js", { type: "module", name: "clock" });
  return await new Promise((resolve, reject) => {
    worker.addEventListener("message", ({ data }: MessageEvent<string[]>) => resolve(data));
    worker.addEventListener("error", () => reject(new Error("the worker failed")));
  });
}

if (Reflect.get(globalThis, "name") === "clock") void clockEvents().then((events) => postMessage(events));
