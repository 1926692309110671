import { BlobExchange } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { beforeEach, expect, test } from "vitest";
import { Doc } from "yjs";
import { SharedDocument, type TicketOptions } from "../src/document/shared-document.ts";
import { limits } from "../src/limits.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { DocumentSync, type DocumentSyncDeps } from "../src/sync/document-sync.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";

const FIVE = ["1", "2", "3", "4", "5"];
const LARGE = "x".repeat(100_000);

let clock = createVirtualClock();
let network = createMemoryNetwork({ clock, random: new SeededRandom(1) });

beforeEach(() => {
  clock = createVirtualClock();
  network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
});

interface PeerOptions extends Pick<DocumentSyncDeps, "mayAsk"> {
  readonly ticket?: string;
  readonly flushMs?: number;
  readonly fetchDelayMs?: number;
  readonly aheadMs?: number;
  readonly hasExchange?: boolean;
}

async function createPeer(name: string, options: PeerOptions = {}) {
  const { ticket, mayAsk, flushMs = 0, fetchDelayMs = 0, aheadMs = 0, hasExchange = true } = options;
  const store = new MemoryStore();
  if (flushMs > 0) store.flush = () => sleep(clock, flushMs);
  const values = createMemoryBlobStore();
  const document = new SharedDocument(store, { ticket, values, wallMs: () => clock.wallMs() + aheadMs });
  const transport = network.createTransport(name, { gate: { mayConnect: () => true, mayUse: () => true } });
  const blobs = hasExchange ? new BlobExchange({ store: values, transport, clock }) : undefined;
  const exchange: DocumentSyncDeps["exchange"] = blobs && {
    ask: (...question) => blobs.ask(...question),
    fetch: (...request) => sleep(clock, fetchDelayMs).then(() => blobs.fetch(...request)),
  };
  const sync = new DocumentSync({ transport, clock, random: new SeededRandom(1), mayAsk, exchange });
  await transport.start();
  sync.add(document);
  return {
    document,
    sync,
    transport,
    invite: (other: string, terms?: TicketOptions, more?: PeerOptions) =>
      createPeer(other, { ticket: document.createTicket(terms), ...more }),
    connect: (to: string) => clock.settle(transport.connect(network.addressOf(to), { deadlineMs: 5_000 })),
    synced: (withinMs = 5_000) => clock.settle(sync.whenSynced(document), withinMs),
    durableKeys: () =>
      Array.from(document.replica.set.entriesAfter(0))
        .filter(({ position }) => position <= document.replica.durablePosition)
        .map(({ signed }) => signed.entry.key)
        .toSorted(),
  };
}

/** Returns two peers that have been equal once. */
async function createPair(writing: PeerOptions = {}, reading: PeerOptions = {}, names = ["a", "b"]) {
  const writer = await createPeer(names[0], writing);
  const reader = await writer.invite(names[1], {}, reading);
  await writer.connect(names[1]);
  await writer.synced();
  return { writer, reader };
}

/** Returns how the call has ended after this time, or "waiting". */
async function outcomeAfter(delayMs: number, call: Promise<void>): Promise<string> {
  let outcome = "waiting";
  call.then(
    () => (outcome = "resolved"),
    (error: { code: string }) => (outcome = error.code),
  );
  await clock.advance(delayMs);
  return outcome;
}

test.each([
  ["DY8: five writes are durable at the peer when the writer began the connection's comparison", {}, ["a", "b"]],
  ["DY8: five writes are durable at the peer when the peer began the connection's comparison", {}, ["b", "a"]],
  ["DY8: five writes are durable at a peer that the writer otherwise never asks", { mayAsk: () => false }, ["b", "a"]],
])("%s", async (_name, writing, names) => {
  const { writer, reader } = await createPair(writing, { flushMs: 300 }, names);
  for (const key of FIVE) await writer.document.put(key, "x");
  await writer.synced();
  expect(reader.durableKeys()).toEqual(FIVE);
});

test("DY8: the fingerprints that a peer sends while it syncs its disk are no proof", async () => {
  const { writer, reader } = await createPair({}, { flushMs: 2_000 });
  await writer.document.put("1", "x");
  await clock.advance(200);
  void reader.sync.synchronize(reader.document, "a");
  await clock.advance(200);
  expect([writer.sync.statusOf(writer.document)[0]?.isEqual, reader.durableKeys()]).toEqual([true, []]);
  await writer.synced();
  expect(reader.durableKeys()).toEqual(["1"]);
});

test("waits for writes that were not awaited, and for edits of Yjs that are not stored yet", async () => {
  const { writer, reader } = await createPair({ flushMs: 100 });
  const [doc, copy] = [new Doc(), new Doc()];
  await clock.settle(new YjsProvider(writer.document, "text", doc).whenSynced);
  void writer.document.put("large", LARGE);
  await writer.synced();
  expect(await reader.document.readText("large")).toBe(LARGE);
  doc.getText().insert(0, "oak");
  await writer.synced();
  writer.sync.close();
  await new YjsProvider(reader.document, "text", copy).whenSynced;
  expect(copy.getText().toJSON()).toBe("oak");
});

test("resolves although later writes never stop", async () => {
  const { writer, reader } = await createPair({}, { flushMs: 100 });
  await writer.document.put("first", "x");
  const synced = writer.sync.whenSynced(writer.document);
  let written = 0;
  const ending = new AbortController();
  void synced.then(() => ending.abort());
  for (; written < 200 && !ending.signal.aborted; written += 1) {
    await writer.document.put(`later/${written}`, "x");
    await clock.advance(20);
  }
  expect(written).toBeLessThan(200);
  expect(reader.durableKeys()).toContain("first");
});

test("waits for the content of a large value, and of the value that replaces it meanwhile", async () => {
  const { writer, reader } = await createPair({}, { fetchDelayMs: 3_000 });
  await writer.document.put("film", LARGE);
  const synced = writer.sync.whenSynced(writer.document);
  expect(await outcomeAfter(1_000, synced)).toBe("waiting");
  await writer.document.put("film", `${LARGE}!`);
  await clock.settle(synced, 10_000);
  expect(await reader.document.readText("film")).toBe(`${LARGE}!`);
});

test("does not wait for another author's large value that neither side has", async () => {
  const { writer, reader } = await createPair();
  const absent = await writer.invite("absent");
  await absent.document.put("film", LARGE);
  await synchronize(writer.document, absent.document);
  await writer.synced();
  expect(reader.document.missingContentCount).toBe(1);
});

test.each([
  ["rejects a large value if the writer has no exchange", { hasExchange: false }, {}],
  ["rejects a large value if the peer has no exchange", {}, { hasExchange: false }],
])("%s", async (_name, writing, reading) => {
  const { writer } = await createPair(writing, reading);
  await writer.document.put("film", LARGE);
  await expect(writer.synced()).rejects.toMatchObject({ code: "unsupported" });
});

test("waits while the peer is away or lacks the document, and follows a peer that has lost its replica", async () => {
  const { writer, reader } = await createPair();
  await writer.document.put("1", "x");
  await writer.synced();
  await clock.settle(writer.transport.disconnect("b"));
  reader.sync.remove(reader.document);
  const synced = writer.sync.whenSynced(writer.document);
  await writer.connect("b");
  expect(await outcomeAfter(2 * limits.roundMs, synced)).toBe("waiting");
  const empty = new SharedDocument(new MemoryStore(), { keys: reader.document.keys });
  reader.sync.add(empty);
  await clock.settle(synced, 5_000);
  expect(await empty.readText("1")).toBe("x");
});

test("resolves through another peer when one peer falls silent", async () => {
  const { writer } = await createPair();
  const other = await writer.invite("c");
  await writer.connect("c");
  network.partition("a", "b", { direction: "both", how: "stall" });
  await writer.document.put("1", "x");
  await writer.synced(1_000);
  expect(other.durableKeys()).toEqual(["1"]);
});

test("a peer that may read only some keys counts only if no other peer has the document", async () => {
  const { writer, reader } = await createPair({}, { flushMs: 2_000 });
  const narrow = await writer.invite("c", { grants: [{ access: "read", prefix: "shown/" }] });
  await writer.connect("c");
  await writer.document.put("hidden", "x");
  await writer.synced(10_000);
  expect(reader.durableKeys()).toEqual(["hidden"]);
  await clock.settle(writer.transport.disconnect("b"));
  await writer.document.put("shown/1", "x");
  await writer.synced();
  expect(narrow.durableKeys()).toEqual(["shown/1"]);
});

test("rejects while the peer holds a write back, and resolves once the write is due", async () => {
  const { writer, reader } = await createPair({ aheadMs: limits.aheadMsMax + 10_000 });
  await writer.document.put("1", "x");
  await expect(writer.synced()).rejects.toMatchObject({ code: "conflict" });
  await clock.advance(11_000);
  await writer.synced();
  expect(reader.durableKeys()).toEqual(["1"]);
});

test("a revoked replica rejects, and the replica that revoked it waits for another peer", async () => {
  const { writer: owner, reader: revoked } = await createPair();
  await owner.document.revoke(revoked.document.author);
  await revoked.document.put("1", "x");
  await expect(revoked.synced()).rejects.toMatchObject({ code: "forbidden" });
  expect(await outcomeAfter(2 * limits.roundMs, owner.sync.whenSynced(owner.document))).toBe("waiting");
});

test("a replica whose ticket has expired rejects", async () => {
  const owner = await createPeer("a");
  const guest = await owner.invite("b", { grants: [{ access: "write", expiresAtMs: clock.wallMs() + 1_000 }] });
  await guest.document.put("1", "x");
  await clock.advance(2_000);
  await guest.connect("a");
  await expect(guest.synced(2 * limits.roundMs)).rejects.toMatchObject({ details: { reason: "expired" } });
});

test("a waiting call ends with its signal, its document and its synchronization", async () => {
  const [a, b, c] = [await createPeer("a"), await createPeer("b"), await createPeer("c")];
  const ending = new AbortController();
  const calls = [a, b, c].map(({ sync, document }) =>
    sync.whenSynced(document, sync === a.sync ? { signal: ending.signal } : {}).catch(({ code }) => code),
  );
  await clock.advance(1_000);
  ending.abort();
  await b.document.close();
  c.sync.close();
  expect(await Promise.all(calls)).toEqual(["timeout", "shutting_down", "shutting_down"]);
});
