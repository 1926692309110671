import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { beforeEach, describe, expect, test } from "vitest";
import { SharedDocument, type TicketOptions } from "../src/document/shared-document.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { DocumentSync } from "../src/sync/document-sync.ts";
import { OnDemandSync } from "../src/sync/on-demand-sync.ts";

const HOUR_MS = 3_600_000;
const YEAR_MS = 8_760 * HOUR_MS;
/** 2026-01-01 */
const START_MS = 1_767_225_600_000;
const gate = { mayConnect: () => true, mayUse: () => true };

let clock = createVirtualClock();
let network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
beforeEach(() => {
  clock = createVirtualClock();
  network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
});

/** A copy on a machine with a clock of its own. */
function machine(ticket?: string) {
  const time = { skewMs: 0 };
  const wallMs = (): number => START_MS + Math.floor(clock.nowMs()) + time.skewMs;
  const [store, values] = [new MemoryStore(), createMemoryBlobStore()];
  const open = () => new SharedDocument(store, { wallMs, values, ...(ticket === undefined ? {} : { ticket }) });
  return { time, open, copy: open(), wallMs };
}

function pair(options?: TicketOptions) {
  const owner = machine();
  return { owner, laptop: machine(owner.copy.createTicket(options)) };
}

async function online(name: string, { copy, wallMs }: ReturnType<typeof machine>) {
  const transport = network.createTransport(name, { gate });
  const sync = new DocumentSync({ transport, clock: withWall(wallMs), random: new SeededRandom(1) });
  await transport.start();
  sync.add(copy);
  return {
    sync,
    connect: (to: string) => clock.settle(transport.connect(network.addressOf(to), { deadlineMs: 5_000 })),
  };
}

function withWall(wallMs: () => number) {
  return {
    wallMs,
    nowMs: () => clock.nowMs(),
    setTimer: (delayMs: number, run: () => void) => clock.setTimer(delayMs, run),
    defer: (run: () => void) => clock.defer(run),
  };
}

const keysOf = (copy: SharedDocument): readonly string[] => copy.list().map(({ key }) => key);

describe("DX7: copies that differ are not called equal", () => {
  // With many entries, the side that asks would be the one that names them.
  test.each([0, 100])("the peer holds back an entry, among %i others", async (count) => {
    const { owner, laptop } = pair();
    await owner.copy.write(Array.from({ length: count }, (_, key) => ({ kind: "put", key: `${key}`, value: "x" })));
    laptop.time.skewMs = HOUR_MS;
    await laptop.copy.put("title", "Oaks");
    for (let attempt = 0; attempt < 2; attempt += 1) {
      const { heldBack } = await synchronize(laptop.copy, owner.copy);
      expect(heldBack).toEqual([expect.stringMatching(/^the peer holds back 1 change .* 2026-01-01 01:00:00 UTC/)]);
    }
    expect((await synchronize(owner.copy, laptop.copy)).heldBack).toEqual(owner.copy.heldBack);
    expect(owner.copy.heldBack).toEqual([expect.stringMatching(/^this copy holds back 1 change .* clock/)]);
    owner.time.skewMs = HOUR_MS;
    expect((await synchronize(laptop.copy, owner.copy)).heldBack).toBeUndefined();
  });

  test("an entry without a valid grant is named", async () => {
    const { owner, laptop } = pair({ grants: [{ access: "read" }] });
    Object.assign(laptop.copy.replica.membership.grants[0] ?? {}, { access: "write" });
    await laptop.copy.put("title", "Oaks");
    const { heldBack } = await synchronize(owner.copy, laptop.copy);
    expect(heldBack).toEqual(["this copy refuses 1 change of the peer: wrongly signed"]);
  });

  test("both peers say why", async () => {
    const { owner, laptop } = pair();
    await owner.copy.put("title", "Trees");
    laptop.time.skewMs = -HOUR_MS;
    const [a, b] = [await online("a", owner), await online("b", laptop)];
    await b.connect("a");
    await clock.advance(5_000);
    const statuses = () => [...a.sync.statusOf(owner.copy), ...b.sync.statusOf(laptop.copy)];
    const status = {
      isEqual: false,
      equalAtMs: undefined,
      problem: { message: expect.stringMatching(/clock/) as string },
    };
    expect(statuses()).toMatchObject([status, status]);
    laptop.time.skewMs = 0;
    await clock.settle(b.sync.synchronize(laptop.copy, "a"));
    expect(statuses()).toMatchObject([0, 1].map(() => ({ isEqual: true, problem: undefined })));
  });

  test("an expired ticket is named", async () => {
    const { owner, laptop } = pair({ grants: [{ access: "write", expiresAtMs: START_MS + HOUR_MS }] });
    for (const { time } of [owner, laptop]) time.skewMs = 2 * HOUR_MS;
    const [, b] = [await online("a", owner), await online("b", laptop)];
    await b.connect("a");
    const message = "the ticket of this copy expired at 2026-01-01 01:00:00 UTC";
    await expect(clock.settle(b.sync.synchronize(laptop.copy, "a"))).rejects.toMatchObject({ message });
    await expect(laptop.copy.put("title", "Oaks")).rejects.toMatchObject({ code: "forbidden", message });
  });
});

describe("DE7: a clock that was ahead", () => {
  test.each(["asks", "answers"])("leaves no trace once it is corrected, in the copy that %s", async (role) => {
    const { owner, laptop } = pair();
    const meet = () => (role === "asks" ? synchronize(laptop.copy, owner.copy) : synchronize(owner.copy, laptop.copy));
    await owner.copy.put("theirs", "1");
    await clock.advance(1_000);
    await laptop.copy.put("mine", "1");
    await meet();
    laptop.time.skewMs = YEAR_MS;
    await laptop.copy.put("title", "Oaks");
    await meet();
    laptop.time.skewMs = 0;
    await laptop.copy.deletePrefix("", { all: true });
    await laptop.copy.put("fresh", "1");
    await clock.advance(1_000);
    await owner.copy.put("other", "2");
    await clock.advance(1_000);
    expect((await meet()).heldBack).toBeUndefined();
    for (const { copy } of [owner, laptop]) expect(keysOf(copy)).toEqual(["fresh", "other"]);
    owner.time.skewMs = 2 * YEAR_MS;
    await owner.copy.put("later", "3");
    expect(keysOf(owner.copy)).toEqual(["fresh", "later", "other"]);
  });

  test("is not assumed if the peer has accepted the entries: this clock is behind now", async () => {
    const { owner, laptop } = pair();
    await laptop.copy.put("title", "Oaks");
    const { fingerprint } = laptop.copy;
    laptop.time.skewMs = -YEAR_MS;
    expect((await synchronize(laptop.copy, owner.copy)).redatedEntries).toBeUndefined();
    expect([owner.copy.fingerprint, laptop.copy.fingerprint]).toEqual([fingerprint, fingerprint]);
  });
});

test("DS3: the content of an overwritten value is not missed, until the later author is revoked", async () => {
  const { owner, laptop } = pair();
  const other = machine(owner.copy.createTicket());
  await laptop.copy.put("photo", new Uint8Array(5_000));
  await synchronize(laptop.copy, owner.copy);
  expect(owner.copy.heldBack).toEqual(['this copy lacks the content of the key "photo"']);
  await synchronize(other.copy, owner.copy);
  await other.copy.put("photo", "none");
  await synchronize(other.copy, owner.copy);
  expect([owner.copy.missingContentCount, owner.copy.heldBack]).toEqual([0, []]);
  await owner.copy.revoke(other.copy.author, { keepUntilMs: 0 });
  expect(owner.copy.missingContentCount).toBe(1);
});

test("DY6: a document on demand is closed whenever a message travels, and others change it meanwhile", async () => {
  const { owner, laptop } = pair();
  await owner.copy.put("title", "Trees");
  await online("z", owner);
  const transport = network.createTransport("b", { gate });
  let openCount = 0;
  const withDocument = async <Result>(work: (copy: SharedDocument) => Promise<Result>): Promise<Result> => {
    const copy = laptop.open();
    openCount += 1;
    try {
      return await work(copy);
    } finally {
      openCount -= 1;
      await copy.close();
    }
  };
  const sync = new OnDemandSync({ transport, clock: withWall(laptop.wallMs), withDocument });
  const request = transport.request.bind(transport);
  const openCounts: number[] = [];
  transport.request = async (...call) => {
    if (openCounts.push(openCount) === 1) await withDocument((copy) => copy.put("meanwhile", "1"));
    return await request(...call);
  };
  await transport.start();
  await clock.settle(transport.connect(network.addressOf("z"), { deadlineMs: 5_000 }));
  expect((await clock.settle(sync.synchronize("z"))).heldBack).toBeUndefined();
  expect(new Set(openCounts)).toEqual(new Set([0]));
  for (const copy of [owner.copy, laptop.open()]) expect(keysOf(copy)).toEqual(["meanwhile", "title"]);
});
