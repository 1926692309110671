/** Whole nodes on virtual time. The test writes the record with which a restored cluster replaces them. */
import { createMemoryDestination } from "@aspenjs/data-directory";
import { listSeries, recordName, restorableSeries, writeSmallFile } from "@aspenjs/data-directory/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { expectVoters, LIST, reach, start, useNewCluster, warnings } from "../../../../test/instances.ts";
import { seriesIdOfCluster } from "../automatic/backup-plan.ts";

const { signal } = new AbortController();
const SUCCESSOR = "b".repeat(16);
const READ_ONLY = { code: "conflict", details: { reason: "readOnly", outcome: "not_applied" } };
const POLL_MS = 16_000;
let cluster, memory, destination;
useNewCluster((created) => {
  cluster = created;
  memory = createMemoryDestination();
  destination = { ...memory, close: async () => {} };
});

const backups = (more = {}) => ({ destination, everyMs: 20_000, keep: 1, ...more });
const list = () => listSeries(memory, signal);
const names = async () => (await memory.list("", signal)).map(({ name }) => name).sort();
const set = (key: string, byteLength = 1) => ({ kind: "set", key, value: new Uint8Array(byteLength) });
const write = (nodeId: number, command = set("key")) => cluster.node(nodeId).store.write(command);
const leaderId = () => cluster.node(1).metrics().leader;

async function form(members: readonly string[], overridesOf = (_nodeId: number) => ({})) {
  const nodeIds = members.map((_, position) => position + 1);
  const listed = members.length === 1 ? [] : members;
  await Promise.all(
    nodeIds.map((id) => start(id, members[id - 1], listed, { backups: backups(), ...overridesOf(id) })),
  );
  await expectVoters(...nodeIds);
  await write(1, set("kept"));
  await cluster.eventually(async () => expect((await list())[0].backups).not.toEqual([]));
  await cluster.pass(1_000);
}

async function restartAlone(overrides = {}) {
  await start(1, "a", [], { backups: backups(), keepsDisks: true, ...overrides });
}

async function replace(successorId = SUCCESSOR) {
  const [{ id, record, backups: stored }] = await list();
  const fields = { secretName: record.secretName, origin: stored[0].name, replaces: [stored[0].name, id] };
  await writeSmallFile(memory, recordName(successorId), fields, signal);
}

test("KRP1, KWF1: every kind of write is rejected at every node and under a new leader, and reads are served", async () => {
  await form(LIST);
  const client = await cluster.connectTo(leaderId());
  const { leaseId } = await client.store.write({ kind: "leaseGrant", ttlMs: 600_000 });
  await client.documents.create("notes");
  const scoped = await cluster.connect(cluster.ticket({ access: "write", keyPrefixes: ["k"] }));
  await replace();
  await cluster.pass(POLL_MS);
  expect(warnings.map(({ nodeId, detail }) => `${nodeId} ${detail}`).sort()).toEqual(
    [1, 2, 3].map((id) => `${id} readOnly`),
  );
  const calls = [
    ...[1, 2, 3].map((nodeId) => () => write(nodeId)),
    () => write(1, set("large", 2_000_000)),
    () => write(1, { kind: "delete", key: "kept" }),
    () => write(1, { kind: "transaction", compares: [], success: [{ kind: "get", key: "k" }], failure: [set("k")] }),
    () => write(1, { kind: "leaseGrant", ttlMs: 5_000 }),
    () => write(1, { kind: "leaseRevoke", leaseId }),
    () => cluster.node(1).store.keepLeaseAlive(leaseId),
    () => scoped.put("key", "1"),
    () => scoped.store.write({ kind: "leaseGrant", ttlMs: 5_000 }),
    () => cluster.node(1).documents.create("more"),
    () => cluster.node(2).documents.open("notes").put("key", "1"),
  ];
  for (const _ of ["first leader", "next leader"]) {
    for (const call of calls) await expect(call(), String(call)).rejects.toMatchObject(READ_ONLY);
    const read = { kind: "transaction", compares: [], success: [{ kind: "get", key: "kept" }], failure: [] };
    const batch = await Promise.allSettled([set("a"), read, set("b")].map((command) => write(1, command)));
    expect(batch.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "rejected"]);
    expect(await scoped.get("kept")).toBe("\0");
    destination.list = () => Promise.reject(new AspenError("unavailable", "down"));
    await cluster.node(leaderId()).controller.transferLeadership();
  }
});

test("KRP1: no write has a later revision than the mark, although writes keep arriving", async () => {
  await form(LIST);
  await replace();
  const writes = [];
  const { store } = cluster.node(leaderId());
  const keepWriting = async () => {
    for (let count = 0; count < 300; count += 1) {
      writes.push(store.write(set(`key ${count}`)).catch((error) => error));
      await Promise.resolve();
    }
  };
  await store.write(set("first"));
  destination.read = async function* (name, ending) {
    yield* memory.read(name, ending);
    if (name === recordName(SUCCESSOR) && writes.length === 0) void keepWriting();
  };
  await cluster.pass(POLL_MS);
  const outcomes = await Promise.all(writes);
  expect(outcomes.at(-1)).toMatchObject(READ_ONLY);
  // Nothing changes after the mark, so it has the latest revision.
  const { revision } = await store.get({ key: "first" });
  expect(outcomes.filter((outcome) => outcome.revision >= revision)).toEqual([]);
});

test("KRP3: a replaced cluster leaves the destination alone, and stays read-only without one", async () => {
  await form(["a"]);
  await replace();
  await cluster.pass(2 * POLL_MS);
  const before = await names();
  await cluster.pass(400_000);
  expect([await names(), before.filter((name) => name.startsWith("aspen.life-"))]).toEqual([before, []]);
  expect(warnings).toMatchObject([{ code: "ASPEN_OTHER_CLUSTER", message: expect.stringContaining("resume-writes") }]);
  await cluster.node(1).stop();
  await restartAlone({ backups: undefined });
  await expect(write(1)).rejects.toMatchObject(READ_ONLY);
  const client = await cluster.connectTo(1);
  const { details } = await client.checkState({ withDetails: true });
  expect(details.backups.failingTasks).toMatchObject([{ reason: expect.stringContaining(`aspen-${SUCCESSOR}*`) }]);
  expect([await client.resumeWrites(), await client.resumeWrites()]).toEqual([true, false]);
  await write(1);
});

test.each([
  ["answers within 2 s", 1_500, "rejected"],
  ["is slower", 5_000, "fulfilled"],
])("KRP2: the first write of a node that starts, if the destination %s", async (_name, delayMs, status) => {
  await form(["a"]);
  await cluster.node(1).stop();
  await replace();
  destination.list = (prefix, ending) => sleep(cluster.clock, delayMs, ending).then(() => memory.list(prefix, ending));
  await restartAlone();
  const startMs = cluster.clock.nowMs();
  expect(await Promise.allSettled([write(1)])).toMatchObject([{ status }]);
  await reach(1, /^ready$/);
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(2_500);
  await cluster.pass(5_000);
  await expect(write(1)).rejects.toMatchObject(READ_ONLY);
});

test("KRP2: the time in which a new leader waits for its voters does not shorten its first poll", async () => {
  await form(LIST);
  await Promise.all([1, 2, 3].map((nodeId) => cluster.node(nodeId).stop()));
  await replace();
  destination.list = (prefix, ending) => sleep(cluster.clock, 1_990, ending).then(() => memory.list(prefix, ending));
  // The leader waits for the clock of the third voter, because the other two disagree.
  const overrides = (id: number) => ({ backups: backups(), keepsDisks: true, wallAheadMs: id * 3_600_000 });
  await Promise.all([1, 2].map((id) => start(id, LIST[id - 1], LIST, overrides(id))));
  await expect(write(1)).rejects.toMatchObject({ details: { reason: "readOnly" } });
});

test("a cluster that cannot reach the destination serves, and is read-only 15 s after a long outage", async () => {
  await form(["a"]);
  destination.list = () => Promise.reject(new AspenError("unavailable", "down"));
  await replace();
  await cluster.pass(140_000);
  await write(1);
  destination.list = memory.list;
  await cluster.pass(POLL_MS);
  await expect(write(1)).rejects.toMatchObject(READ_ONLY);
});

test("a worker waits without a job or an error, and goes on when the cluster is resumed", async () => {
  await form(["a"]);
  const client = await cluster.connect();
  const [done, errors] = [[], []];
  const queue = client.queue("payments");
  await queue.add("order", { delayMs: 30_000 });
  const work = () => queue.work((order) => void done.push(order), { onError: (error) => errors.push(error) });
  work();
  await replace();
  await cluster.pass(POLL_MS);
  work();
  await cluster.pass(120_000);
  expect([done, errors, await queue.counts()]).toMatchObject([[], [], { waiting: 1 }]);
  await client.resumeWrites();
  await cluster.pass(10_000);
  expect([done, errors]).toEqual([["order"], []]);
});

test("KRP3: a resumed cluster replaces its successor, and is the one that the next restore takes", async () => {
  await form(["a"]);
  const [old] = await list();
  await replace();
  await cluster.pass(POLL_MS);
  await (await cluster.connectTo(1)).resumeWrites();
  await cluster.node(1).stop();
  await restartAlone();
  await cluster.pass(3 * POLL_MS);
  await write(1);
  const secrets = { accepted: [old.record.secretName], retired: [], isConfigured: true };
  const [current, ...others] = restorableSeries(await list(), secrets);
  expect([current.record.replaces, others]).toEqual([expect.arrayContaining([old.id, SUCCESSOR]), []]);
  await writeSmallFile(memory, recordName("c".repeat(16)), { ...old.record, replaces: [current.id] }, signal);
  await cluster.pass(POLL_MS);
  await expect(write(1)).rejects.toMatchObject(READ_ONLY);
});

test.each([
  ["the leader", true],
  ["a follower", false],
])("a recovery that was undone on %s does not stop the cluster", async (_name, isLeader) => {
  await form(LIST, (id) => (id === 2 ? { backups: backups({ undoneClusterIds: ["recovered"] }) } : {}));
  const wanted = isLeader ? 2 : 3;
  if (leaderId() !== wanted) await cluster.node(leaderId()).controller.transferLeadership(wanted);
  await replace(seriesIdOfCluster("recovered"));
  await cluster.pass(3 * POLL_MS);
  await write(1);
  expect((await list()).flatMap(({ record }) => record.replaces)).toContain(seriesIdOfCluster("recovered"));
});
