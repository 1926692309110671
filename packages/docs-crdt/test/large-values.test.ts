import { BlobExchange } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { expect, test } from "vitest";
import { SharedDocument } from "../src/document/shared-document.ts";
import { limits } from "../src/limits.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { ContentFetches } from "../src/sync/content-fetches.ts";
import { DocumentSync } from "../src/sync/document-sync.ts";

const large = new Uint8Array(limits.inlineBytesMax + 1).fill(7);

test("large values lie in a blob store, which keeps exactly those that are needed", async () => {
  const values = createMemoryBlobStore({ references: () => document.references() });
  const document: SharedDocument = new SharedDocument(new MemoryStore(), { values });
  await document.put("kept", large);
  await document.put("replaced", new Uint8Array(100_000));
  await document.put("replaced", "small");
  const { hash, byteLength } = await values.add(new Uint8Array(5_000));
  await document.write([{ kind: "blob", key: "added before", hash, byteLength }]);
  await values.collectGarbage();
  expect(document.get("kept")?.content).toMatchObject({ kind: "blob", byteLength: large.byteLength });
  expect(await document.read("kept")).toEqual(large);
  expect(await document.read("added before")).toHaveLength(5_000);
  expect(values.list()).toHaveLength(2);
  const small = document.write([{ kind: "blob", key: "small", hash, byteLength: limits.inlineBytesMax }]);
  await expect(small).rejects.toMatchObject({ code: "invalid_request" });
});

const clock = createVirtualClock();
const network = createMemoryNetwork({ clock, random: new SeededRandom(1) });

/** A node of which everything in memory can be lost. */
function createNode(name: string, ticket?: string) {
  const rows = new MemoryStore();
  const values = createMemoryBlobStore();
  const wallMs = (): number => clock.wallMs();
  const document = new SharedDocument(rows, { values, wallMs, ...(ticket === undefined ? {} : { ticket }) });
  return {
    document,
    values,
    /** What is left of it after a crash. */
    reopen: () => new SharedDocument(rows, { values, wallMs }),
    async start(copy = document) {
      const transport = network.createTransport(name, { gate: { mayConnect: () => true, mayUse: () => true } });
      const mayRead = (peerId: string, hash: string): boolean => sync.mayRead(peerId, hash);
      const exchange = new BlobExchange({ store: values, transport, clock, mayRead });
      const sync: DocumentSync = new DocumentSync({ transport, clock, random: new SeededRandom(1), exchange });
      await transport.start();
      sync.add(copy);
      return {
        exchange,
        connect: (to: string) => clock.settle(transport.connect(network.addressOf(to), { deadlineMs: 5_000 })),
      };
    },
  };
}

test("DY4: content follows its entry, over a peer that lacked it at first, and only as far as its key may be read", async () => {
  const writer = createNode("writer");
  const middle = createNode("middle", writer.document.createTicket());
  const ticket = writer.document.createTicket({ grants: [{ access: "read", prefix: "shown/" }] });
  const reader = createNode("reader", ticket);
  const [first, second, third] = [await writer.start(), await middle.start(), await reader.start()];
  await second.connect("reader");
  await writer.document.put("shown/film", large);
  await writer.document.put("hidden/film", new Uint8Array(5_000));
  await first.connect("middle");
  await clock.advance(5_000);
  expect(await reader.document.read("shown/film")).toEqual(large);
  const hidden = writer.document.get("hidden/film")?.content;
  const hash = hidden?.kind === "blob" ? hidden.hash : "";
  const refused = third.exchange.fetch(hash, { providers: [{ peerId: "middle", addresses: [] }] });
  await expect(clock.settle(refused)).rejects.toMatchObject({ code: "unavailable" });
});

test("DS3, DY4: what is missing is fetched after a restart, and what was lost is fetched again", async () => {
  const writer = createNode("early");
  const reader = createNode("late", writer.document.createTicket());
  await writer.document.put("film", large);
  await synchronize(reader.document, writer.document);
  expect(reader.document.missingContentCount).toBe(1);
  const reopened = reader.reopen();
  const first = await writer.start();
  await reader.start(reopened);
  await first.connect("late");
  await clock.settle(reopened.waitForContent("film"), 1_000);
  expect(await reopened.read("film")).toEqual(large);
  expect(reopened.missingContentCount).toBe(0);

  await reader.values.delete(reader.values.list()[0]?.hash ?? "");
  await expect(reopened.read("film")).rejects.toMatchObject({ code: "not_found" });
  await clock.settle(reopened.waitForContent("film"), 2 * limits.roundMs);
  expect(await reopened.read("film")).toEqual(large);
});

test("DY4: a copy without peers notices content that has reached its store in another way", async () => {
  const writer = createNode("gone");
  const reader = createNode("alone", writer.document.createTicket());
  await Promise.all([writer.document.put("film", large), writer.document.put("lost", new Uint8Array(5_000))]);
  await synchronize(reader.document, writer.document);
  await reader.start();
  await reader.values.add(large);
  await clock.settle(reader.document.waitForContent("film"), 2 * limits.roundMs);
  expect(reader.document.missingContentCount).toBe(1);
});

test("DY4: after a failure, all missing values are fetched without a pause, however many they are", async () => {
  const writer = createNode("many");
  const reader = createNode("eager", writer.document.createTicket());
  const contents = Array.from({ length: 3 * limits.contentAttemptsMax }, (_, index) => `${index}`.padEnd(5_000));
  await writer.document.write(contents.map((value, index) => ({ kind: "put", key: `${index}`, value })));
  for (const { hash } of writer.values.list()) await writer.values.delete(hash);
  const [first] = [await writer.start(), await reader.start()];
  await first.connect("eager");
  await clock.advance(500);
  expect(reader.document.missingContentCount).toBe(contents.length);
  for (const content of contents) await writer.values.add(new TextEncoder().encode(content));
  await clock.advance(10_000);
  expect(reader.document.missingContentCount).toBe(0);
});

test.each([
  ["unavailable", 0],
  ["disk_full", 1],
] as const)("DY4: fetches that keep failing with %s cause %i warnings", async (code, count) => {
  const writer = createNode("source");
  const { document } = createNode("failing", writer.document.createTicket());
  await writer.document.put("film", large);
  await synchronize(document, writer.document);
  const levels: string[] = [];
  const fetches = new ContentFetches({
    document,
    clock,
    exchange: { fetch: () => Promise.reject(new AspenError(code, "it fails")) },
    logger: { ...SILENT_LOGGER, log: (level) => void levels.push(level) },
    providers: () => [{ peerId: "source", addresses: [] }],
  });
  fetches.start();
  await clock.advance(10_000);
  fetches.close();
  expect(levels.length).toBeGreaterThan(2);
  expect(levels.filter((level) => level === "warn")).toHaveLength(count);
});
