import { coordinate } from "@aspenjs/coordination";
import { unreachableAfter } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test, vi } from "vitest";
import { logOf, MemoryDashboard } from "../../test/memory-dashboard.ts";
import { withFailure, withRefusal, type ClusterView } from "../state/cluster-view.ts";
import { tabsOf } from "../state/dashboard-model.ts";
import { SCREENS } from "./screens.ts";

const NAMES = tabsOf(SCREENS).map(({ name }) => name);
const READING = ["keys", "leases", "log", "blobs", "documents", "locks", "queues", "services"];
const CLAIMS = /\bgone\b|writes fail|aspen-node recover|healthy|no leader/;

function go(memory: MemoryDashboard, command: string): Promise<void> {
  return memory.press(":", ...Array.from(command), "enter");
}

function change(memory: MemoryDashboard, update: (view: ClusterView) => ClusterView): void {
  memory.dashboard.dispatch({ kind: "clusterChanged", update });
}

/** The nodes fail with this error for four seconds, while the others answer. */
async function lose(memory: MemoryDashboard, nodeIds: readonly number[], error: AspenError): Promise<void> {
  for (const nodeId of nodeIds) change(memory, (view) => withFailure(view, nodeId, unreachableAfter(error)));
  await memory.clock.advance(4_000);
  await memory.poll([1, 2, 3].filter((nodeId) => !nodeIds.includes(nodeId)));
}

async function putKeys(memory: MemoryDashboard, keys: readonly string[]): Promise<void> {
  await memory.store.write({ kind: "setMulti", pairs: keys.map((key) => ({ key, value: Buffer.from(`is ${key}`) })) });
}

test.each(NAMES)("UN1: with a refused ticket, %s asks for a new one and claims nothing else", async (name) => {
  const memory = await MemoryDashboard.start();
  await go(memory, name);
  change(memory, (view) => withRefusal(view, "the ticket has expired"));
  await memory.clock.advance(5_000);
  expect(memory.text).toMatch(/The ticket is refused: the ticket has expired[^]*aspen cluster ticket --access admin/);
  expect(memory.text).not.toMatch(CLAIMS);
  await memory.press("w", "d", "n", "s");
  expect(memory.dashboard.model.layer.kind).toBe("none");
  await memory.press("q");
  expect(memory.hasQuit).toBe(true);
});

test.each(READING)("UN1: when its reads fail after three seconds, %s says why", async (name) => {
  const memory = await MemoryDashboard.start();
  const fail = async (): Promise<never> => {
    await sleep(memory.clock, 3_000);
    throw new AspenError("timeout", "the deadline passed");
  };
  const { store, blobs, documents, log } = memory.client;
  Object.assign(memory.client, {
    store: { ...store, scan: fail, listLeases: fail },
    blobs: { ...blobs, list: fail },
    documents: { ...documents, list: fail },
    log: { ...log, subscribe: fail },
  });
  await go(memory, name);
  // By now the first notice has gone, and the nodes have answered all the time.
  for (let second = 0; second < 14; second += 1) {
    await memory.clock.advance(700);
    await memory.poll();
  }
  expect(memory.lines.slice(0, -1).join("\n")).toContain("not read: the deadline passed");
  expect(memory.text).not.toMatch(/reading|^no /m);
});

test("UN1: a dashboard that reaches no member claims no outage", async () => {
  const memory = await MemoryDashboard.start();
  await lose(memory, [1, 2, 3], new AspenError("timeout", "the deadline passed"));
  expect(memory.lines[0]).toMatch(/no member is reached; what you see is \S+ s old/);
  expect(memory.text).toMatch(/^3 +db-3 +not reached \ds/m);
  expect(memory.text).not.toMatch(CLAIMS);
});

test("UN1: a leader that only the dashboard cannot reach is not missing", async () => {
  const memory = await MemoryDashboard.start();
  await lose(memory, [1], new AspenError("timeout", "the deadline passed"));
  expect(memory.lines[0]).toContain("no answer from the leader");
  expect(memory.text).not.toMatch(CLAIMS);
});

test("UN1: nodes that refuse the ticket are not gone", async () => {
  const memory = await MemoryDashboard.start();
  await lose(memory, [2, 3], new AspenError("unauthorized", "the ticket has expired"));
  expect(memory.lines[0]).toContain("health unknown");
  expect(memory.text).toMatch(/^2 +db-2 +refuses ticket/m);
  expect(memory.text).not.toMatch(CLAIMS);
});

test("UN1: while members have not answered yet, there is no verdict on the quorum", async () => {
  const memory = await MemoryDashboard.start();
  await memory.clock.advance(4_000);
  expect(memory.text).not.toMatch(CLAIMS);
  const cause = Object.assign(new Error("connect ECONNREFUSED"), { code: "ECONNREFUSED" });
  change(memory, (view) =>
    withFailure(view, 3, unreachableAfter(new AspenError("unavailable", "no answer", { cause }))),
  );
  await memory.settle();
  expect(memory.text).toContain("node 3 (db-3) is not running");
  expect(memory.text).not.toContain("writes fail");
});

test("a log that could not be read is followed again", async () => {
  const action = { kind: "set", key: "first", value: new Uint8Array() } as const;
  const log = logOf([{ index: 1, term: 1, kind: "command", logTimeMs: 0, isPartial: false, action }]);
  vi.spyOn(log, "subscribe").mockRejectedValueOnce(new AspenError("unavailable", "no answer"));
  const memory = await MemoryDashboard.start({ client: { log } });
  await memory.press("6");
  expect(memory.text).toContain("not read: no answer");
  await memory.clock.advance(1_000);
  expect(memory.text).toMatch(/following\n.*set first/);
});

test("UN1: a search whose query fails says that not all keys were searched", async () => {
  const memory = await MemoryDashboard.start();
  await putKeys(memory, ["a/needle"]);
  await memory.press("3", "/", ...Array.from("needle"));
  expect(memory.text).toContain("not all keys were searched: not in memory");
  expect(memory.text).not.toMatch(/nothing found|searching/);
});

test("a search that stops at its limit says so", async () => {
  const query = async () => ({ rows: [] }) as never;
  const memory = await MemoryDashboard.start({ client: { sql: { query } } });
  await putKeys(
    memory,
    Array.from({ length: 300 }, (_, at) => `k${at}`),
  );
  await memory.press("3", "/", "k");
  expect(memory.text).toContain("the first 200 found");
});

test("with key prefixes, the tree has what the ticket reaches, and other folders say that it does not", async () => {
  const memory = await MemoryDashboard.start({ keyPrefixes: ["shop/eu/", "blog/a"] });
  await putKeys(memory, ["blog/a1", "blog/b1", "other/1", "shop/eu/1", "shop/eu/2", "shop/us/1"]);
  await memory.press("3");
  expect(memory.text).toMatch(/^keys of this ticket +2 here.*\nblog\/ \(1\) .*\nshop\/ \(2\) /m);
  await memory.press("enter", "F");
  expect(memory.text).toContain("Changes of keys with prefix blog/a ");
  await go(memory, "keys other/");
  expect(memory.text).toContain("The ticket does not reach this folder");
  expect(memory.text).not.toMatch(/reading|no keys/);
});

test("UN1: a lease that the ticket may not see has not ended, and an edit of its key keeps it", async () => {
  const memory = await MemoryDashboard.start({ keyPrefixes: ["a"], edit: async () => Buffer.from("my text") });
  const { store } = memory.client;
  const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 600_000 });
  await store.write({ kind: "set", key: "a", value: Buffer.of(), leaseId });
  const getLease = async () => ({ lease: undefined, keyCount: 0, keys: [] });
  Object.assign(memory.client, { store: { ...store, getLease } });
  await memory.press("3");
  expect(memory.text).toContain("ended, or hidden from this ticket");
  await memory.press("w", "e");
  expect((await store.get({ key: "a" })).entry).toMatchObject({ value: new TextEncoder().encode("my text"), leaseId });
});

test("the text of an edit is kept in a file if its write fails", async () => {
  const memory = await MemoryDashboard.start({ edit: async () => Buffer.from("my text") });
  const { store } = memory.client;
  await store.write({ kind: "set", key: "a", value: Buffer.of() });
  const write = () => Promise.reject(new AspenError("unavailable", "no leader"));
  Object.assign(memory.client, { store: { ...store, write } });
  await memory.press("3", "w", "e");
  expect(memory.text.replaceAll("\n", " ")).toMatch(/your text is in .* no leader/);
  expect([...memory.files.values()].map(String)).toEqual(["my text"]);
});

async function openDeadJobs(count: number): Promise<MemoryDashboard> {
  const memory = await MemoryDashboard.start();
  const queue = coordinate(memory.store, { clock: memory.clock }).queue<string>("mail", { attempts: 1 });
  await memory.clock.settle(queue.addMany(Array.from({ length: count }, (_, at) => `order ${at} of many`)));
  const worker = queue.work((_job, { fail }) => fail(new Error("refused")), { onFail: () => {}, concurrency: 50 });
  await memory.clock.settle(queue.untilEmpty());
  await memory.clock.settle(worker.close());
  await memory.press("J", "enter");
  return memory;
}

test("UN1: a filter searches all of 700 dead jobs, and says so if it could not", async () => {
  const memory = await openDeadJobs(700);
  const filter = async (text: string): Promise<void> => {
    memory.dashboard.dispatch({ kind: "pasted", text });
    await memory.settle();
  };
  await memory.press("/");
  await filter("order 640 ");
  expect(memory.text).toMatch(/^queue mail \[1\][^]*"order 640 of many"/m);
  await filter("x");
  expect(memory.text).toContain("nothing matches among 700");
  // On the second page, the filter finds the jobs of the first too.
  await memory.press("esc", "end", "enter", "/");
  expect(memory.text).toContain("queue mail [200]");
  await filter("order 7 ");
  expect(memory.text).toContain('"order 7 of many"');
  await memory.press("esc", "/");
  await filter("order");
  expect(memory.text).toContain("only the first 500 were searched");
  await memory.press("esc", "/");
  vi.spyOn(memory.client.store, "scan").mockRejectedValue(new AspenError("timeout", "the deadline passed"));
  await filter("order 7 ");
  expect(memory.text).toContain("not all were searched");
  expect(memory.text).not.toContain("nothing matches");
});

test("UN1: a filter shows its progress through the keys of a document", async () => {
  const keys = Array.from({ length: 2_500 }, (_, at) => `key ${10_000 + at}`);
  const memory: MemoryDashboard = await MemoryDashboard.start();
  const list = async ({ after = "", limit = 0 }) => {
    if (after !== "") await sleep(memory.clock, 1_000);
    const rest = keys.filter((key) => key > after);
    const values = rest.slice(0, limit).map((key) => ({ key, value: Buffer.of(), byteLength: 0 }));
    return { values, isTruncated: rest.length > limit };
  };
  const status = { name: "notes", documentId: "a", entryCount: 2_500, peerCount: 0, exportedPrefixes: [] };
  Object.assign(memory.client, { documents: { list: async () => [status], open: () => ({ list }) } });
  await memory.press("9", "enter", "/", ...Array.from("12499"));
  expect(memory.text).toContain("searching, 1,000 so far");
  expect(memory.text).not.toContain("nothing matches");
  await memory.clock.advance(2_000);
  expect(memory.text).toMatch(/^key 12499 /m);
});
