import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { SharedDocument } from "../src/document/shared-document.ts";
import { limits } from "../src/limits.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { DocumentSync, type DocumentSyncDeps } from "../src/sync/document-sync.ts";
import { DOCUMENTS_PROTOCOL } from "../src/sync/peer-replica.ts";
import { encodePeerMessage } from "../src/sync/peer-message.ts";
import { provePeer } from "../src/sync/peer-proof.ts";

const gate = { mayConnect: () => true, mayUse: () => true };
const OPTIONS = { deadlineMs: 5_000 };
const NOTHING = { entries: [], parts: [] };

let clock = createVirtualClock();
let network = createMemoryNetwork({ clock, random: new SeededRandom(1) });

beforeEach(() => {
  clock = createVirtualClock();
  network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
});

async function createPeer(name: string, options: Partial<DocumentSyncDeps> = {}) {
  const transport = network.createTransport(name, { gate });
  const sync = new DocumentSync({ transport, clock, random: new SeededRandom(name.length), ...options });
  await transport.start();
  return { name, transport, sync };
}

type Peer = Awaited<ReturnType<typeof createPeer>>;

const newDocument = (ticket?: string): SharedDocument =>
  createMemoryDocument({ wallMs: () => clock.wallMs(), ...(ticket === undefined ? {} : { ticket }) });
const connect = (from: Peer, to: Peer) => clock.settle(from.transport.connect(network.addressOf(to.name), OPTIONS));

describe("DY3: copies of connected peers become equal", () => {
  test("a node that asks only known readers sends nothing to other peers, and changes to these", async () => {
    const readers = new Set<string>();
    const a = await createPeer("a", { mayAsk: (peerId) => readers.has(peerId), onReader: (id) => readers.add(id) });
    const [b, c] = [await createPeer("b"), await createPeer("c")];
    const first = newDocument();
    const copy = newDocument(first.createTicket());
    a.sync.add(first);
    await first.put("before", "1");
    await connect(b, a);
    await connect(c, a);
    await clock.advance(1_000);
    expect([...readers, c.sync.refusedCount, b.sync.refusedCount]).toEqual([0, 0]);
    b.sync.add(copy);
    await clock.advance(1_000);
    await first.put("after", "2");
    await clock.advance(1_000);
    expect([...readers, c.sync.refusedCount, await copy.readText("after")]).toEqual(["b", 0, "2"]);
  });

  test("a new reader that needs seconds for each response gets each entry once", async () => {
    const readers = new Set<string>();
    const a = await createPeer("a", { mayAsk: (peerId) => readers.has(peerId), onReader: (id) => readers.add(id) });
    const b = await createPeer("b");
    const first = newDocument();
    const copy = newDocument(first.createTicket());
    await first.write(Array.from({ length: 60 }, (_, at) => ({ kind: "put", key: `${at}`, value: "x".repeat(4_000) })));
    const request = b.transport.request.bind(b.transport);
    b.transport.request = async (...parameters) => {
      const answer = await request(...parameters);
      await new Promise<void>((resolve) => void clock.setTimer(3_000, resolve));
      return answer;
    };
    const accept = vi.spyOn(copy.replica, "accept");
    a.sync.add(first);
    await connect(b, a);
    b.sync.add(copy);
    await clock.advance(25_000);
    expect([copy.fingerprint, accept.mock.calls.flat(2).length]).toEqual([first.fingerprint, 60]);
    expect(a.sync.statusOf(first)).toMatchObject([{ isEqual: true }]);
  });

  test("on connecting, soon after a change, and after a partition", async () => {
    const peers = [await createPeer("a"), await createPeer("b"), await createPeer("c")] as const;
    const [a, b, c] = peers;
    const first = newDocument();
    const copies = [first, newDocument(first.createTicket()), newDocument(first.createTicket())] as const;
    for (const [index, { sync }] of peers.entries()) sync.add(copies[index] ?? first);
    await first.put("before", "1");
    await connect(a, b);
    await connect(c, b);
    await clock.advance(1_000);
    expect(await copies[2].readText("before")).toBe("1");
    await copies[2].put("after", "2");
    await clock.advance(1_000);
    expect(await first.readText("after")).toBe("2");

    network.partition("a", "b", { direction: "both", how: "reset" });
    await copies[1].put("apart", "3");
    await clock.advance(1_000);
    expect(first.get("apart")).toBeUndefined();
    network.healAll();
    await connect(a, b);
    await clock.advance(1_000);
    expect(new Set(copies.map(({ fingerprint }) => fingerprint)).size).toBe(1);
  });

  test("DX6: with two round trips in a new connection, if they were equal before", async () => {
    const [a, b] = [await createPeer("a"), await createPeer("b")];
    const document = newDocument();
    const copy = newDocument(document.createTicket());
    await document.write(Array.from({ length: 300 }, (_, index) => ({ kind: "put", key: `key/${index}`, value: "x" })));
    a.sync.add(document);
    b.sync.add(copy);
    await connect(b, a);
    await clock.advance(5_000);
    await clock.settle(b.transport.disconnect("a"));
    await document.put("key/7", "new");
    await copy.put("key/8", "new");
    // The peer with the lesser id begins.
    await connect(b, a);
    const report = await clock.settle(a.sync.synchronize(document, "b"));
    expect(report).toEqual({ roundTrips: 2, sentEntries: 1, receivedEntries: 1 });
    expect(copy.fingerprint).toBe(document.fingerprint);
  });

  test("both peers learn soon that they are equal", async () => {
    const [a, b] = [await createPeer("a"), await createPeer("b")];
    const document = newDocument();
    const copy = newDocument(document.createTicket());
    await document.put("key", "x");
    a.sync.add(document);
    b.sync.add(copy);
    await connect(b, a);
    await clock.settle(Promise.all([a.sync.whenSynced(document), b.sync.whenSynced(copy)]), 5_000);
    expect(await copy.readText("key")).toBe("x");
    for (const [sync, each] of [[a.sync, document] as const, [b.sync, copy] as const]) {
      expect(sync.statusOf(each)).toMatchObject([{ isEqual: true, problem: undefined }]);
    }
  });

  test("not while a document is removed, and again once it is back", async () => {
    const [a, b] = [await createPeer("a"), await createPeer("b")];
    const document = newDocument();
    const copy = newDocument(document.createTicket());
    a.sync.add(document);
    b.sync.add(copy);
    await connect(a, b);
    await clock.advance(1_000);
    a.sync.remove(document);
    await document.put("key", "x");
    await clock.advance(2 * limits.roundMs);
    expect(copy.get("key")).toBeUndefined();
    a.sync.add(document);
    await clock.advance(1_000);
    expect(await copy.readText("key")).toBe("x");
    await document.put("key", "y");
    await clock.advance(1_000);
    expect(await copy.readText("key")).toBe("y");
  });

  test("a copy of a part gets its part", async () => {
    const [a, b] = [await createPeer("a"), await createPeer("b")];
    const document = newDocument();
    const part = newDocument(document.createTicket({ grants: [{ access: "write", prefix: "b/" }] }));
    await document.put("a/1", "x");
    await document.put("b/1", "x");
    a.sync.add(document);
    b.sync.add(part);
    await connect(b, a);
    await part.put("b/2", "y");
    await clock.advance(1_000);
    expect(part.entries().map(({ key }) => key)).toEqual(["b/1", "b/2"]);
    expect(document.list().map(({ key }) => key)).toEqual(["a/1", "b/1", "b/2"]);
  });
});

describe("refusals", () => {
  test("DY1: a peer without a grant, or with a revoked one, reads nothing", async () => {
    const [a, b] = [await createPeer("a"), await createPeer("b")];
    const document = newDocument();
    const reader = newDocument(document.createTicket({ grants: [{ access: "read" }] }));
    a.sync.add(document);
    await connect(b, a);
    const ask = (from: SharedDocument, by: string): Promise<unknown> => {
      const proof = provePeer(from.replica, by, "a");
      const request = encodePeerMessage({ document: document.id, proof, prefixes: [""], message: NOTHING });
      return clock
        .settle(b.transport.request("a", DOCUMENTS_PROTOCOL, request, OPTIONS))
        .catch((error: unknown) => error);
    };
    expect(await ask(reader, "b")).toBeInstanceOf(Uint8Array);
    // The proof of another peer, and an author of another document.
    for (const refused of [await ask(reader, "c"), await ask(newDocument(), "b")]) {
      expect(refused).toMatchObject({ code: "not_found" });
    }
    await document.revoke(reader.author);
    expect(await ask(reader, "b")).toMatchObject({ code: "forbidden" });
    const claim = Buffer.from("8a5a40000000", "hex");
    const malformed = b.transport.request("a", DOCUMENTS_PROTOCOL, claim, OPTIONS).catch((error: unknown) => error);
    expect(await clock.settle(malformed)).toMatchObject({ code: "invalid_request" });
    expect(a.sync.refusedCount).toBe(4);
  });

  test("DY1: a document is kept from peers that may not know of it", async () => {
    const told: string[] = [];
    const mayShare = (peerId: string): boolean => peerId !== "b";
    const [a, b, c] = [await createPeer("a", { mayShare }), await createPeer("b"), await createPeer("c")];
    const document = newDocument();
    const copies = [newDocument(document.createTicket()), newDocument(document.createTicket())] as const;
    a.sync.add(document);
    b.sync.add(copies[0]);
    c.sync.add(copies[1]);
    await connect(a, b);
    await connect(a, c);
    await document.put("key", "x");
    await clock.advance(2 * limits.roundMs);
    for (const copy of copies) told.push(String(await copy.readText("key")));
    expect(told).toEqual(["undefined", "x"]);
    const missing = b.sync.synchronize(copies[0], "a").catch((error: unknown) => error);
    expect(await clock.settle(missing)).toMatchObject({ code: "not_found" });
    await expect(b.sync.synchronize(copies[0], "c")).rejects.toMatchObject({ code: "unavailable" });
  });

  test("DY2: a peer has one message at a time for each document, and leaves nothing behind", async () => {
    const [a, b] = [await createPeer("a"), await createPeer("b")];
    const store = new MemoryStore();
    // A slow disk.
    store.flush = () =>
      new Promise((resolve) => {
        clock.setTimer(10, resolve);
      });
    const document = new SharedDocument(store, { wallMs: () => clock.wallMs() });
    const writer = newDocument(document.createTicket());
    a.sync.add(document);
    await connect(b, a);
    for (let number = 0; number < 20; number += 1) await writer.put(`key/${number}`, "x");
    const proof = provePeer(writer.replica, "b", "a");
    const requests = Array.from(writer.replica.set.entriesAfter(0), ({ signed }) => {
      const message = { entries: [signed.bytes], parts: [] };
      const request = encodePeerMessage({ document: document.id, proof, prefixes: [""], message });
      return b.transport.request("a", DOCUMENTS_PROTOCOL, request, OPTIONS).then(
        () => "answered",
        (error: unknown) => (error instanceof AspenError ? error.code : "broken"),
      );
    });
    const outcomes = await clock.settle(Promise.all(requests));
    expect(outcomes.filter((outcome) => outcome === "answered")).toHaveLength(1);
    expect(outcomes.filter((outcome) => outcome === "resource_exhausted")).toHaveLength(19);
    expect(document.list()).toHaveLength(1);
  });
});
