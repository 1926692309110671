import { AsyncLocalStorage } from "node:async_hooks";
import type { PeerGate } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Awareness } from "y-protocols/awareness";
import { Doc } from "yjs";
import type { GrantTerms, SharedDocument } from "../src/document/shared-document.ts";
import { limits } from "../src/limits.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { PRESENCE_PROTOCOL } from "../src/presence/peer-link.ts";
import { encodePresenceMessage, type Report } from "../src/presence/presence-message.ts";
import { DocumentSync } from "../src/sync/document-sync.ts";
import { DOCUMENTS_PROTOCOL } from "../src/sync/peer-replica.ts";
import { provePeer } from "../src/sync/peer-proof.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";

const OPTIONS = { deadlineMs: 5_000 };
let clock = createVirtualClock();
let network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
let owned: SharedDocument;
let hub: Peer;
const docs: Doc[] = [];

beforeEach(async () => {
  clock = createVirtualClock();
  network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
  owned = createMemoryDocument({ wallMs: () => clock.wallMs() });
  hub = await createPeer("hub", owned);
});
afterEach(() => {
  for (const doc of docs.splice(0)) doc.destroy();
  vi.useRealTimers();
  vi.restoreAllMocks();
});

type Peer = Awaited<ReturnType<typeof createPeer>>;

async function createPeer(name: string, document: SharedDocument, mayUse: PeerGate["mayUse"] = () => true) {
  const transport = network.createTransport(name, { gate: { mayConnect: () => true, mayUse } });
  const sync = new DocumentSync({ transport, clock, random: new SeededRandom(1) });
  await transport.start();
  sync.add(document);
  return { name, document, transport, sync };
}

const newReplica = (grants?: GrantTerms[]) =>
  createMemoryDocument({ wallMs: () => clock.wallMs(), ticket: owned.createTicket(grants && { grants }) });

async function connect({ transport }: Pick<Peer, "transport">): Promise<void> {
  await clock.settle(transport.connect(network.addressOf("hub"), OPTIONS));
  await clock.advance(200);
}

function edit(document: SharedDocument, name: string, key = "text") {
  const doc = new Doc();
  docs.push(doc);
  const awareness = new Awareness(doc);
  awareness.setLocalStateField("name", name);
  const errors: unknown[] = [];
  const provider = new YjsProvider(document, key, doc, { awareness, onError: (error) => errors.push(error) });
  const names = () => Array.from(provider.awareness.getStates().values(), (state) => String(state["name"])).toSorted();
  return { doc, awareness, provider, errors, names };
}

async function join(name: string, grants?: GrantTerms[], key?: string) {
  const peer = await createPeer(name, newReplica(grants));
  const editor = edit(peer.document, name, key);
  await connect(peer);
  return { ...peer, ...editor };
}

/** Sends what a test gives it, with the proof of this replica. */
async function rawPeer(document: SharedDocument, name = "raw") {
  const transport = network.createTransport(name, { gate: { mayConnect: () => true, mayUse: () => true } });
  const received: Uint8Array[] = [];
  transport.handle(PRESENCE_PROTOCOL, { onRequest: ({ body }) => new Promise(() => void received.push(body)) });
  await transport.start();
  await connect({ transport });
  const proof = provePeer(document.replica, name, "hub");
  const send = (...reports: Partial<Report>[]) => {
    const whole = reports.map((report) => ({ key: "text", client: 1, clock: 1, state: undefined, ...report }));
    const body = encodePresenceMessage({ document: owned.id, proof, isFirst: false, reports: whole });
    return transport.request("hub", PRESENCE_PROTOCOL, body, OPTIONS).then(
      () => "taken",
      (error) => error.code,
    );
  };
  return { send, received };
}

test("DW2: a newcomer sees those present, changes arrive, and nothing is stored", async () => {
  const [a, b] = [await join("a"), await join("b", [{ access: "read" }])];
  expect([a.names(), b.names(), edit(owned, "hub").names()]).toEqual([
    ["a", "b"],
    ["a", "b"],
    ["a", "b", "hub"],
  ]);
  await clock.advance(100);
  const events: unknown[] = [];
  b.awareness.on("change", (changes: unknown, origin: unknown) => events.push(changes, origin === b.provider));
  a.awareness.setLocalStateField("cursor", 4);
  await clock.advance(100);
  expect(b.awareness.getStates().get(a.doc.clientID)).toEqual({ name: "a", cursor: 4 });
  expect(events).toEqual([{ added: [], updated: [a.doc.clientID], removed: [] }, true]);
  expect([owned.entryCount, a.errors, b.errors]).toEqual([0, [], []]);
});

type Joined = Awaited<ReturnType<typeof join>>;

test.each<[string, (peer: Joined) => unknown]>([
  ["its provider is destroyed", ({ provider }) => provider.destroy()],
  ["its Yjs document is destroyed", ({ doc }) => doc.destroy()],
  ["its state is null", ({ awareness }) => awareness.setLocalState(null)],
  ["its copy is closed", ({ document }) => document.close()],
  ["its synchronization ends", ({ sync }) => sync.close()],
  ["its connection ends", ({ transport }) => transport.disconnect("hub")],
  ["its ticket is revoked", ({ document }) => owned.revoke(document.author)],
])("DW3: a participant disappears when %s", async (when, leave) => {
  const [a, b] = [await join("a"), await join("b")];
  await clock.settle(Promise.resolve(leave(a)));
  await clock.advance(200);
  expect(b.names()).toEqual(["b"]);
  b.awareness.setLocalStateField("name", "later");
  await clock.advance(200);
  expect(a.names().includes("later")).toBe(when === "its state is null");
});

test("DW3: after a reconnection, or sharing again, both sides see each other without any change of state", async () => {
  const [a, b] = [await join("a"), await join("b")];
  await clock.settle(a.transport.disconnect("hub"));
  expect(a.names()).toEqual(["a"]);
  await connect(a);
  expect([...a.names(), ...b.names()]).toEqual(["a", "b", "a", "b"]);
  for (const pauseMs of [0, 500]) {
    hub.sync.remove(owned);
    if (pauseMs > 0) await clock.advance(pauseMs);
    hub.sync.add(owned);
    await clock.advance(500);
    expect([...a.names(), ...b.names()]).toEqual(["a", "b", "a", "b"]);
  }
});

test.each(["before", "after"])(
  "a provider that starts %s the end of another takes over its awareness",
  async (when) => {
    const [a, b] = [await join("a"), await join("b")];
    if (when === "after") void a.provider.destroy();
    const next = new YjsProvider(a.document, "text", a.doc, { awareness: a.awareness });
    await Promise.all([a.provider.destroy(), next.whenSynced]);
    await clock.advance(200);
    expect([...a.names(), ...b.names()]).toEqual(["a", "b", "a", "b"]);
  },
);

test("a participant whose timers stand still, as in a hidden tab, stays present", async () => {
  const a = await join("a");
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const b = await join("b");
  // As if the last state had come ten minutes ago.
  for (const meta of b.awareness.meta.values()) meta.lastUpdated -= 600_000;
  vi.advanceTimersByTime(3_000);
  await clock.advance(2 * limits.roundMs);
  expect([...a.names(), ...b.names()]).toEqual(["a", "b", "a", "b"]);
});

test("DW1: a peer neither gets nor sends the states of keys that it may not read", async () => {
  const a = await join("a", undefined, "private/text");
  const grants: GrantTerms[] = [{ access: "write", prefix: "public/" }];
  const b = await join("b", grants, "private/text");
  const raw = await rawPeer(newReplica(grants));
  expect(await clock.settle(raw.send({ key: "private/text", state: '{"name":"raw"}' }))).toBe("taken");
  const [inside] = [edit(b.document, "b", "public"), edit(a.document, "a", "public")];
  await clock.advance(200);
  expect([a.names(), b.names(), inside.names()]).toEqual([["a"], ["b"], ["a", "b"]]);
  expect(raw.received.map((body) => new TextDecoder().decode(body)).join()).toMatch(/^(?!.*private).+$/s);
});

test("DW1: a peer without a ticket for the document gets nothing, and one whose ticket expires leaves", async () => {
  const a = await join("a");
  const stranger = await rawPeer(createMemoryDocument());
  expect(await clock.settle(stranger.send({ state: '{"name":"raw"}' }))).toBe("not_found");
  const b = await join("b", [{ access: "read", expiresAtMs: clock.wallMs() + 5_000 }]);
  expect(a.names()).toEqual(["a", "b"]);
  await clock.advance(2 * limits.roundMs);
  expect([a.names(), b.names(), stranger.received]).toEqual([["a"], ["b"], []]);
});

test("DW1: a peer without the protocol is asked once and gets the edits; without participants none is asked", async () => {
  const protocols: string[] = [];
  const mayUse = (_: string, protocol: string) => protocols.push(protocol) > 0 && protocol === DOCUMENTS_PROTOCOL;
  const old = await createPeer("old", newReplica(), mayUse);
  await connect(old);
  await clock.advance(2 * limits.roundMs);
  expect(protocols).not.toContain(PRESENCE_PROTOCOL);
  const a = await join("a");
  for (const word of ["All ", "trees"]) {
    a.awareness.setLocalStateField("cursor", word);
    a.doc.getText().insert(a.doc.getText().length, word);
    await clock.advance(5_000);
  }
  expect(protocols.filter((protocol) => protocol === PRESENCE_PROTOCOL)).toHaveLength(1);
  expect(old.document.fingerprint).toBe(a.document.fingerprint);
});

test.each([
  ["unsupported", false],
  ["invalid_request", false],
  ["internal", false],
  ["resource_exhausted", true],
  ["timeout", true],
] as const)("DW1: a peer that answers with %s is asked again: %s", async (code, isAskedAgain) => {
  const peer = await createPeer("a", newReplica());
  const request = peer.transport.request.bind(peer.transport);
  let askedCount = 0;
  vi.spyOn(peer.transport, "request").mockImplementation((peerId, protocol, ...rest) => {
    if (protocol !== PRESENCE_PROTOCOL) return request(peerId, protocol, ...rest);
    askedCount += 1;
    return Promise.reject(new AspenError(code, "refused"));
  });
  edit(peer.document, "a");
  await connect(peer);
  await clock.advance(5_000);
  expect(Math.min(askedCount, 2)).toBe(isAskedAgain ? 2 : 1);
});

test("DW4: a peer that does not respond delays no other, and 1,000 moves in a second take 40 messages", async () => {
  const [a, b] = [await join("a"), await join("b")];
  const stalled = await rawPeer(newReplica());
  await clock.settle(stalled.send());
  const request = vi.spyOn(a.transport, "request");
  for (let cursor = 1; cursor <= 1_000; cursor += 1) {
    a.awareness.setLocalStateField("cursor", cursor);
    await clock.advance(1);
  }
  await clock.advance(100);
  expect([b.awareness.getStates().get(a.doc.clientID)?.["cursor"], stalled.received.length]).toEqual([1_000, 1]);
  expect(request.mock.calls.length).toBeLessThanOrEqual(42);
});

test("DW4: messages beyond the rate are refused, and a refused one is sent again", async () => {
  const raw = await rawPeer(newReplica());
  const outcomes: string[] = [];
  for (let count = 0; count < 7; count += 1) {
    outcomes.push(...(await clock.settle(Promise.all(Array.from({ length: 10 }, () => raw.send())))));
  }
  expect(outcomes.slice(59, 61)).toEqual(["taken", "resource_exhausted"]);
  const [a, b] = [await join("a"), await join("b")];
  vi.spyOn(a.transport, "request").mockRejectedValueOnce(new Error("the queue is full"));
  a.awareness.setLocalStateField("name", "again");
  await clock.advance(limits.retryMsMin + 200);
  expect(b.names()).toEqual(["again", "b"]);
});

test("DW6: malformed states are ignored, a failing listener is reported, and the local state stays", async () => {
  const [a, b] = [await join("a"), await join("b")];
  a.awareness.once("change", () => JSON.parse("{"));
  const raw = await rawPeer(newReplica());
  const malformed = ["{", "null", "[]", "7", "", `{"a":${"[".repeat(5_000)}${"]".repeat(5_000)}}`];
  const reports = malformed.map((state, client) => ({ client, state }));
  const forged = { client: a.doc.clientID, clock: 1_000, state: '{"name":"forged"}' };
  await clock.settle(raw.send(...reports, forged, { client: 99, state: '{"name":"raw"}' }));
  await clock.advance(200);
  expect([a.names(), a.errors]).toEqual([["a", "b", "raw"], [expect.any(SyntaxError)]]);
  await clock.settle(raw.send({ client: a.doc.clientID, clock: 1_000 }, { client: b.doc.clientID, clock: 5_000 }));
  await clock.advance(200);
  expect([...a.names(), ...b.names()]).toEqual(["a", "b", "raw", "a", "b", "raw"]);
  const tooLarge = { state: "x".repeat(limits.presenceStateBytesMax + 1) };
  expect(await clock.settle(raw.send(tooLarge))).toBe("invalid_request");
});

test("DW6: an own state that is too large is reported, and the next one is shared again", async () => {
  const [a, b] = [await join("a"), await join("b")];
  a.awareness.setLocalStateField("photo", "x".repeat(limits.presenceStateBytesMax));
  await clock.advance(200);
  expect([a.errors, b.names()]).toMatchObject([[{ code: "value_too_large" }], ["b"]]);
  a.awareness.setLocalStateField("photo", "x".repeat(limits.presenceStateBytesMax - 100));
  await clock.advance(200);
  expect(b.names()).toEqual(["a", "b"]);
});

test("observers, listeners of the awareness and onError run in the context that made the provider", async () => {
  const request = new AsyncLocalStorage<string>();
  const seen = new Set<string>();
  const note = (callback: string) => () => void seen.add(`${callback}: ${request.getStore()}`);
  const doc = new Doc();
  docs.push(doc);
  const awareness = new Awareness(doc);
  await request.run("own", () => new YjsProvider(owned, "text", doc, { awareness, onError: note("onError") }))
    .whenSynced;
  doc.getText().observe(note("observer"));
  awareness.on("change", (_changes: unknown, origin: unknown) => origin === "local" || note("listener")());
  await request.run("another", async () => {
    const other = edit(owned, "other");
    await other.provider.whenSynced;
    other.doc.getText().insert(0, "a");
    await other.provider.flush();
    awareness.setLocalStateField("name", "x".repeat(limits.presenceStateBytesMax));
    await clock.advance(200);
  });
  expect([...seen].toSorted()).toEqual(["listener: own", "observer: own", "onError: own"]);
});
