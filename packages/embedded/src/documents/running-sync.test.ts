import { BlobExchange } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import {
  DocumentSync,
  SharedDocument,
  synchronize,
  type DocumentOptions,
  type TicketOptions,
  type ValueStore,
} from "@aspenjs/docs-crdt";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import type { Transport } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { RunningSync } from "./running-sync.ts";

const gate = { mayConnect: () => true, mayUse: () => true };
const NAMES = ["a", "b", "c"];
const large = (byte: number): string => String.fromCodePoint(65 + byte).repeat(100_000);

/** A store of values that is no blob store, as that of a page. */
function plainValues() {
  const blobs = createMemoryBlobStore({ references: () => [] });
  const store = {
    blobs,
    isFull: false,
    add: (bytes: Uint8Array) => (store.isFull ? Promise.reject(new AspenError("disk_full", "full")) : blobs.add(bytes)),
    read: (hash: string) => blobs.read(hash),
  };
  return store;
}

/** Three members that know nothing of each other, so that a test sees which one has got what. */
function createScene() {
  const clock = createVirtualClock({ wallStartMs: 1_800_000_000_000 });
  const random = new SeededRandom(1);
  const network = createMemoryNetwork({ clock, random });
  const wallMs = (): number => clock.wallMs();
  const owner = createMemoryDocument({ wallMs });
  const peers = NAMES.map((peerId) => ({ peerId, addresses: [network.addressOf(peerId)] }));
  const startMember = async (name: string, { fetches = true } = {}) => {
    const values = createMemoryBlobStore();
    const document = createMemoryDocument({ keys: owner.keys, wallMs, values });
    const transport = network.createTransport(name, { gate });
    const mayRead = (peerId: string, hash: string): boolean => sync.mayRead(peerId, hash);
    const exchange = new BlobExchange({ store: values, transport, clock, mayRead });
    const sync: DocumentSync = new DocumentSync({ transport, clock, random, ...(fetches && { exchange }) });
    await transport.start();
    sync.add(document);
    return { document, values, transport, sync };
  };
  const device = { isOffline: false };
  const startReplica = async (
    {
      store = new MemoryStore(),
      source,
      ...options
    }: DocumentOptions & { store?: MemoryStore; source?: () => string | Promise<string> } = {},
    terms: TicketOptions = {},
    adapt?: (transport: Transport) => void,
  ) => {
    const document = new SharedDocument(store, { ticket: owner.createTicket({ peers, ...terms }), wallMs, ...options });
    const transport = network.createTransport("page", { gate });
    if (source) {
      document.replica.renewWith(source, { wallMs: options.wallMs ?? wallMs, setTimer: clock.setTimer.bind(clock) });
    }
    adapt?.(transport);
    const wakers = new Set<() => void>();
    const onWake = (listener: () => void) => (wakers.add(listener), () => void wakers.delete(listener));
    const ports = { clock, random, logger: SILENT_LOGGER, onWake, isOffline: () => device.isOffline };
    const sync = await RunningSync.start({ ...ports, document, transport });
    const { subscribe, getSnapshot } = sync;
    const seen = [getSnapshot().kind];
    subscribe(() => void seen.push(getSnapshot().kind));
    const synced = (withinMs = 10_000): Promise<void> => clock.settle(sync.whenSynced(), withinMs);
    return { document, transport, sync, seen, synced, wakers };
  };
  const forMinute = (prefix = "") => ({
    peers,
    grants: [{ access: "write" as const, prefix, expiresAtMs: wallMs() + 60_000 }],
  });
  const server = { isDown: false, count: 0, prefix: "" };
  const source = (): string => {
    server.count += 1;
    if (server.isDown) throw new Error("signed out");
    return owner.createTicket(forMinute(server.prefix));
  };
  return { clock, owner, device, forMinute, server, source, startMember, startReplica };
}

const failure = (code: string, text: RegExp) => ({
  kind: "failed",
  error: { code, message: expect.stringMatching(text) },
});

test("it starts offline, keeps one snapshot meanwhile, and connects at once when it is woken", async () => {
  const { clock, startMember, startReplica } = createScene();
  const replica = await startReplica();
  await replica.document.put("title", "Trees");
  await clock.advance(10_000);
  const offline = replica.sync.getSnapshot();
  expect(offline).toMatchObject({ kind: "offline", error: { code: "unavailable" } });
  await clock.advance(60_000);
  expect(replica.sync.getSnapshot()).toBe(offline);
  const member = await startMember("b");
  for (const wake of replica.wakers) wake();
  await replica.synced(limits.syncRetryMsMin);
  expect(await member.document.readText("title")).toBe("Trees");
  expect(replica.seen).toEqual(["connecting", "offline", "syncing", "synced"]);
});

test.each([false, true])(
  "after a long time without peers, it returns without an event (offline: %s)",
  async (isOffline) => {
    const { clock, device, startMember, startReplica } = createScene();
    device.isOffline = isOffline;
    const replica = await startReplica();
    await clock.advance(600_000);
    device.isOffline = false;
    await startMember("b");
    await replica.synced(3_000);
  },
);

test("a device that is offline dials too seldom to be slowed down by its browser, and still finds a local peer", async () => {
  const { clock, device, startMember, startReplica } = createScene();
  device.isOffline = true;
  let dialCount = 0;
  const replica = await startReplica({}, {}, (transport) => {
    const connect = transport.connect.bind(transport);
    transport.connect = (...parameters) => ((dialCount += 1), connect(...parameters));
  });
  for (let period = 0; period < 5; period += 1) {
    dialCount = 0;
    await clock.advance(period === 0 ? 50_000 : 240_000);
    expect(dialCount).toBeLessThanOrEqual(12);
  }
  await startMember("b");
  await replica.synced(limits.syncOfflineRetryMsMax + 1_000);
});

test("it is synced only when the peer has the change, and moves to another peer when that one dies", async () => {
  const { clock, startMember, startReplica } = createScene();
  const members = await Promise.all(NAMES.map((name) => startMember(name)));
  const replica = await startReplica({ values: plainValues() });
  await replica.synced();
  for (const byte of [0, 1, 2]) {
    const [used, ...others] = members.filter(({ transport }) => transport.connectedPeers.length > 0);
    expect(others).toEqual([]);
    await replica.document.put(`${byte}`, large(byte));
    expect(replica.sync.getSnapshot().kind).toBe("syncing");
    await replica.synced();
    for (let each = 0; each <= byte; each += 1) expect(await used?.document.readText(`${each}`)).toBe(large(each));
    await used?.transport.stop();
    await clock.advance(5_000);
  }
  expect(replica.sync.getSnapshot().kind).toBe("offline");
});

test.each([plainValues, createMemoryBlobStore])("large values of the peer arrive: %o", async (createValues) => {
  const { clock, startMember, startReplica } = createScene();
  const member = await startMember("a");
  for (let byte = 0; byte < 6; byte += 1) await member.document.put(`${byte}`, large(byte % 5));
  const replica = await startReplica({ values: createValues() });
  await replica.synced();
  expect([replica.document.missingContentCount, await replica.document.readText("5")]).toEqual([0, large(0)]);

  // The peer has an entry whose content it gets much later.
  const other = createMemoryDocument({ keys: member.document.keys, values: createMemoryBlobStore() });
  await other.put("late", large(9));
  await synchronize(member.document, other);
  await clock.advance(2 * limits.syncNoProgressMs);
  expect([replica.sync.getSnapshot().kind, replica.document.missingContentCount]).toEqual(["synced", 1]);
  await member.document.put("same content", large(9));
  await clock.settle(replica.document.waitForContent("late"), limits.syncCheckMs);
});

test("a peer that does not fetch a large value is a failure after a while", async () => {
  const { clock, startMember, startReplica } = createScene();
  await startMember("a", { fetches: false });
  const replica = await startReplica({ values: plainValues() });
  await replica.document.put("film", large(0));
  await expect(replica.synced(2 * limits.syncNoProgressMs)).rejects.toThrow(/does not fetch the content of "film"/);
  expect(replica.seen).not.toContain("synced");
  await replica.document.delete("film");
  await clock.advance(1_000);
  expect(replica.sync.getSnapshot().kind).toBe("synced");
});

test("own content that the storage has lost before a peer got it is a failure", async () => {
  const { startMember, startReplica } = createScene();
  const values = plainValues();
  const replica = await startReplica({ values });
  await replica.document.put("film", large(0));
  await values.blobs.collectGarbage();
  await expect(replica.document.read("film")).rejects.toMatchObject({ code: "not_found" });
  await startMember("a");
  await expect(replica.synced(2 * limits.syncNoProgressMs)).rejects.toThrow(/neither this copy nor its peer .* "film"/);
});

test("a full storage is a failure until there is room", async () => {
  const { clock, startMember, startReplica } = createScene();
  await (await startMember("a")).document.put("film", large(0));
  const values = Object.assign(plainValues(), { isFull: true }) satisfies ValueStore;
  const replica = await startReplica({ values });
  await expect(replica.synced()).rejects.toMatchObject({ code: "disk_full" });
  values.isFull = false;
  await clock.advance(limits.syncCheckMs);
  expect([replica.sync.getSnapshot().kind, await replica.document.readText("film")]).toEqual(["synced", large(0)]);
});

test("a replica without a store for large values says so", async () => {
  const { startMember, startReplica } = createScene();
  await (await startMember("a")).document.put("film", large(0));
  await expect((await startReplica()).synced()).rejects.toThrow(/"film" .* as `values`/);
});

test("one peer that lacks the document is passed over, and all of them are a failure that can end", async () => {
  const { clock, startMember, startReplica } = createScene();
  const members = await Promise.all(NAMES.map((name) => startMember(name)));
  const replica = await startReplica();
  for (const { sync, document } of members) {
    await replica.synced();
    expect(replica.seen).not.toContain("failed");
    sync.remove(document);
    await replica.document.put("title", "Trees");
    await clock.advance(2_000);
  }
  expect(replica.sync.getSnapshot()).toMatchObject(failure("not_found", /document was deleted/));
  const seenCount = replica.seen.length;
  await clock.advance(120_000);
  expect(replica.seen).toHaveLength(seenCount);
  for (const { sync, document } of members.slice(2)) sync.add(document);
  await clock.advance(limits.syncRefusedRetryMsMax + 1_000);
  expect(replica.sync.getSnapshot().kind).toBe("synced");
});

test.each([
  ["an expired ticket", "not_found", /ticket of this copy expired at/],
  ["a revoked ticket", "forbidden", /revoked.*new ticket/],
  ["a deleted document", "not_found", /document was deleted/],
] as const)("an idle replica stays synced, and learns of %s within seconds", async (event, code, text) => {
  const { clock, startMember, startReplica } = createScene();
  const member = await startMember("a");
  const endMs = clock.wallMs() + 18_000;
  const expiry = event === "an expired ticket" && { expiresAtMs: endMs };
  const replica = await startReplica({}, { grants: [{ access: "write", ...expiry }] });
  await replica.synced();
  await clock.advance(endMs - clock.wallMs());
  expect(replica.seen).toEqual(["connecting", "syncing", "synced"]);
  if (event === "a revoked ticket") await member.document.revoke(replica.document.author);
  if (event === "a deleted document") member.sync.remove(member.document);
  await clock.advance(limits.syncCheckMs + 1_000);
  expect(replica.sync.getSnapshot()).toMatchObject(failure(code, text));
  expect(replica.sync.getSnapshot()).toHaveProperty("error.details.reason", event.split(" ")[1]);
});

test.each(["write", "read"] as const)(
  "a new ticket to %s is synced only when older changes have arrived",
  async (access) => {
    const { clock, owner, startMember, startReplica } = createScene();
    const [member, store] = [await startMember("a"), new MemoryStore()];
    const before = new SharedDocument(store, { ticket: owner.createTicket(), wallMs: () => clock.wallMs() + 1 });
    await member.document.revoke(before.author);
    await before.put("card", "made offline");
    const replica = await startReplica({ store }, { grants: [{ access }] });
    if (access === "write") await replica.synced();
    else await expect(replica.synced()).rejects.toThrow("keeps 1 change that its ticket does not allow");
    expect(member.document.get("card") !== undefined).toBe(access === "write");
    await member.document.put("title", "Trees");
    await clock.advance(120_000);
    expect([replica.seen.includes("synced"), await replica.document.readText("title")]).toEqual([
      access === "write",
      "Trees",
    ]);
  },
);

test("a busy peer is no failure for an idle replica, but it is for one with changes", async () => {
  const { clock, startMember, startReplica } = createScene();
  await startMember("a");
  let isBusy = false;
  const replica = await startReplica({}, {}, (transport) => {
    const request = transport.request.bind(transport);
    const refuse = () => Promise.reject(new AspenError("resource_exhausted", "busy"));
    transport.request = (...call) => (isBusy ? refuse() : request(...call));
  });
  await replica.synced();
  isBusy = true;
  await clock.advance(30_000);
  isBusy = false;
  await replica.synced();
  expect(new Set(replica.seen)).toEqual(new Set(["connecting", "syncing", "synced"]));
  isBusy = true;
  await replica.document.put("title", "Trees");
  await expect(replica.synced()).rejects.toThrow(/busy/);
});

test("changes that the peer holds back are a failure", async () => {
  const { clock, startMember, startReplica } = createScene();
  const replica = await startReplica({ wallMs: () => clock.wallMs() + 20 * 60_000 });
  await replica.document.put("title", "Trees");
  await startMember("a");
  await expect(replica.synced()).rejects.toThrow(/the peer holds back 1 change/);
  expect(replica.seen).not.toContain("synced");
});

test("a ticket without an address that can be dialled is a failure", async () => {
  const none = await createScene().startReplica({}, { peers: [] });
  await expect(none.synced()).rejects.toThrow(/knows no address/);
  const refusal = new AspenError("unsupported", "no WebSocket address");
  const replica = await createScene().startReplica(
    {},
    {},
    (transport) => (transport.connect = () => Promise.reject(refusal)),
  );
  await expect(replica.synced()).rejects.toBe(refusal);
});

test.each(["sync", "document"] as const)(
  "closing the %s ends the waiting, the connection and all timers",
  async (closed) => {
    const { clock, startMember, startReplica } = createScene();
    const member = await startMember("a", { fetches: false });
    const replica = await startReplica({ values: plainValues() });
    await replica.document.put("film", large(0));
    const waiting = replica.sync.whenSynced().catch((error: unknown) => error);
    await expect(replica.sync.whenSynced({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "timeout" });
    await clock.advance(2_000);
    await clock.settle(replica[closed].close());
    expect(await clock.settle(waiting)).toMatchObject({ code: "shutting_down" });
    await clock.advance(100);
    expect([member.transport.connectedPeers, replica.wakers.size, replica.sync.getSnapshot().kind]).toEqual([
      [],
      0,
      "offline",
    ]);
    member.sync.close();
    await member.transport.stop();
    await clock.advance(100);
    expect(clock.pendingTimers).toBe(0);
  },
);

test("after a wake-up it is synced only when the peer has answered again", async () => {
  const { clock, startMember, startReplica } = createScene();
  await startMember("a");
  let answering: Promise<void> = Promise.resolve();
  const replica = await startReplica({}, {}, (transport) => {
    const request = transport.request.bind(transport);
    transport.request = (...parameters) => answering.then(() => request(...parameters));
  });
  await replica.synced();
  const network = Promise.withResolvers<void>();
  answering = network.promise;
  for (const wake of replica.wakers) wake();
  expect(replica.sync.getSnapshot().kind).toBe("syncing");
  await clock.advance(5_000);
  expect(replica.sync.getSnapshot().kind).toBe("syncing");
  network.resolve();
  await replica.synced();
});

test.each([0, -600_000])("a function replaces tickets without a failure (clock off by %i ms)", async (offMs) => {
  const { clock, forMinute, server, source, startMember, startReplica } = createScene();
  const member = await startMember("a");
  const replica = await startReplica({ source, wallMs: () => clock.wallMs() + offMs }, forMinute());
  for (let step = 0; step < 10; step += 1) {
    await clock.advance(20_000);
    await replica.document.put("step", String(step));
    await replica.synced();
  }
  expect(await member.document.readText("step")).toBe("9");
  expect(replica.seen).not.toContain("failed");
  expect(replica.seen.lastIndexOf("connecting") === 0).toBe(offMs === 0);
  expect(server.count).toBeLessThanOrEqual(7);
});

test("while the function fails, the state and writes say why, and both recover by themselves", async () => {
  const { clock, forMinute, server, source, startMember, startReplica } = createScene();
  server.isDown = true;
  const replica = await startReplica({ source }, forMinute());
  await replica.document.put("early", "kept");
  await clock.advance(70_000);
  const member = await startMember("a");
  await clock.advance(50_000);
  const expired = { details: { reason: "expired" }, cause: { message: "signed out" } };
  expect(replica.sync.getSnapshot()).toMatchObject({ kind: "failed", error: expired });
  await expect(replica.document.put("late", "")).rejects.toMatchObject({ code: "unavailable", ...expired });
  expect(server.count).toBeLessThan(15);
  server.isDown = false;
  await clock.advance(20_000);
  await replica.synced();
  expect(await member.document.readText("early")).toBe("kept");
});

test("writes after a sleep wait for the next ticket, in their order", async () => {
  const { clock, forMinute, source, startReplica } = createScene();
  const { document, sync } = await startReplica({ source }, forMinute());
  await clock.settle(sync.close(), 10_000);
  await clock.advance(600_000);
  const writes = [];
  for (let step = 0; step < 40; step += 1) writes.push(document.put("step", await Promise.resolve(String(step))));
  await Promise.all(writes);
  expect(await document.readText("step")).toBe("39");
});

test("a new ticket brings its peers and its keys, and replaces a revoked one", async () => {
  const { clock, server, source, startMember, startReplica } = createScene();
  const member = await startMember("a");
  await member.document.put("b/1", "hidden");
  server.prefix = "a/";
  const replica = await startReplica({ source }, { peers: [], grants: [{ access: "read", prefix: "a/" }] });
  await clock.advance(5_000);
  await replica.synced();
  expect(replica.document.list({ prefix: "b/" })).toEqual([]);
  server.prefix = "";
  await clock.advance(35_000);
  expect(await replica.document.readText("b/1")).toBe("hidden");
  await member.document.revoke(replica.document.author);
  await replica.document.put("title", "Trees");
  await clock.advance(8_000);
  expect(await member.document.readText("title")).toBe("Trees");
});

test("a function that never answers does not hold up close", async () => {
  const { clock, forMinute, startMember, startReplica } = createScene();
  await startMember("a");
  const replica = await startReplica({ source: () => new Promise(() => {}) }, forMinute());
  await clock.advance(66_000);
  await expect(clock.settle(replica.sync.close(), 500)).resolves.toBeUndefined();
});

test("it is not synced while a provider has edits that the replica lacks", async () => {
  const { clock, startMember, startReplica } = createScene();
  await startMember("a");
  const { document, sync, synced, seen } = await startReplica();
  await synced();
  const provider = {};
  document.unsaved.note(provider, { kind: "saving" });
  await clock.advance(10_000);
  expect(seen.at(-1)).toBe("syncing");
  document.unsaved.note(provider, { kind: "failed", error: new AspenError("disk_full", "no room") });
  await expect(sync.whenSynced()).rejects.toMatchObject({ code: "disk_full" });
  document.unsaved.note(provider, { kind: "saved" });
  await clock.advance(1_000);
  expect(seen.at(-1)).toBe("synced");
});
