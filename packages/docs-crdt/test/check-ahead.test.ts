// It replaces a module, so it needs a process of its own.
import type * as Crypto from "@aspenjs/runtime/internal/crypto";
import { assert, expect, test, vi } from "vitest";
import { encodeEntry } from "../src/entries/entry.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { checkAhead } from "../src/sync/check-ahead.ts";

const counts = vi.hoisted(() => ({ background: 0, isAvailable: true }));
const clock = { defer: vi.fn<(callback: () => void) => void>(queueMicrotask) };

vi.mock("@aspenjs/runtime/internal/crypto", async (importOriginal) => {
  const original = await importOriginal<typeof Crypto>();
  const ed25519BackgroundVerifier = (key: Uint8Array) => (message: Uint8Array, signature: Uint8Array) => {
    counts.background += 1;
    return Promise.resolve(counts.isAvailable && original.ed25519Verifier(key)(message, signature));
  };
  return { ...original, ed25519BackgroundVerifier };
});

test.each([true, false])("DE2: a check ahead changes no decision (WebCrypto has Ed25519: %s)", async (isAvailable) => {
  Object.assign(counts, { background: 0, isAvailable });
  const writer = createMemoryDocument();
  const { replica } = createMemoryDocument({ ticket: writer.createTicket() });
  await writer.put("title", "Trees");
  const [genuine] = writer.entries();
  assert(genuine !== undefined);
  // One forgery comes with a check of its own, and one borrows the signature that was checked.
  const [first, second] = ["checked", "unchecked"].map((key) => encodeEntry({ ...genuine, key }));
  const checked = [first ?? new Uint8Array(), Uint8Array.of(1, 2, 3), encodeEntry(genuine)];
  await checkAhead(replica, checked, clock);
  expect(replica.accept([second ?? new Uint8Array(), ...checked])).toBe(1);
  expect(replica.incoming.refusals).toEqual({ forged: 2, malformed: 1 });
  await checkAhead(replica, [encodeEntry(genuine)], clock);
  expect(counts.background).toBe(2);
});

test.each([
  [true, 0],
  [false, 5],
])("a page gets time between checks in JavaScript (WebCrypto has Ed25519: %s)", async (isAvailable, pauseCount) => {
  Object.assign(counts, { isAvailable });
  clock.defer.mockClear();
  const writer = createMemoryDocument();
  const { replica } = createMemoryDocument({ ticket: writer.createTicket() });
  await writer.write(Array.from({ length: 40 }, (_, index) => ({ kind: "put", key: `${index}`, value: "" })));
  const entries = writer.entries().map(encodeEntry);
  await checkAhead(replica, entries, clock);
  expect([clock.defer.mock.calls.length, replica.accept(entries)]).toEqual([pauseCount, 40]);
});
