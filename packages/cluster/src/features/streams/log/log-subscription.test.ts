import type { AspenClient } from "@aspenjs/client";
import type { CommandRecord, LogBatch, LogRecord, LogSubscription } from "@aspenjs/kv";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../../../test/memory-cluster.ts";
import type { NodeConfig } from "../../../foundation/node-config.ts";

let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(() => cluster.close());

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Reads until a record matches. The subscription stays open. */
async function recordsUntil(subscription: LogSubscription, isLast: (record: LogRecord) => boolean) {
  const reader = subscription[Symbol.asyncIterator]();
  const records: LogRecord[] = [];
  let batch: LogBatch | undefined;
  while (batch === undefined || !batch.records.some(isLast)) {
    const { done, value } = await reader.next();
    if (done === true) throw new Error("the subscription has ended");
    batch = value;
    records.push(...batch.records);
  }
  return { records, batch };
}

function setsKey(key: string): (record: LogRecord) => boolean {
  return (record) => record.kind === "command" && record.action.kind === "set" && record.action.key === key;
}

/** The values that were set, each write once: a retried write can be in the log several times. */
function writesOf(records: readonly LogRecord[]): string[] {
  const seen = new Set<string>();
  return records.flatMap((record) => {
    if (record.kind !== "command" || record.action.kind !== "set") return [];
    const { write, action } = record as CommandRecord & { readonly action: { readonly value: Uint8Array } };
    const identity = `${write?.sessionId} ${write?.sequence}`;
    if (seen.has(identity)) return [];
    seen.add(identity);
    return [Buffer.from(action.value).toString()];
  });
}

async function setKey(client: AspenClient, key: string, text = key): Promise<void> {
  await client.store.write({ kind: "set", key, value: bytes(text) }, { deadlineMs: 30_000 });
}

/** Subscribers do not get the entries that record the clocks, one in each term, or the one that raises the write level. */
function firstIndices(records: readonly LogRecord[]): readonly number[] {
  let index = 0;
  return records.map((record, position) => {
    const followsElection = records[position - 1]?.kind === "blank" && record.kind !== "blank";
    return (index += 1 + Number(followsElection) + Number(position === 2));
  });
}
describe("the log of a three-node cluster", () => {
  test("can be read from its first entry on, and as it grows, from every node", async () => {
    await cluster.form(1, 2, 3);
    const client = await cluster.connect();
    await setKey(client, "a");
    await using subscription = await client.log.subscribe({ fromIndex: 1 });
    expect(subscription.fromIndex).toBe(1);
    await setKey(client, "b");
    const { records, batch } = await recordsUntil(subscription, setsKey("b"));
    expect(records.map(({ index }) => index)).toEqual(firstIndices(records));
    expect(records[0]).toMatchObject({ kind: "membership", membership: { voters: [1, 2, 3] } });
    expect(records.filter(({ kind }) => kind === "blank").length).toBeGreaterThan(0);
    expect(records.find(setsKey("a"))).toMatchObject({
      isPartial: false,
      write: { sequence: expect.any(Number) },
      action: { kind: "set", key: "a", value: bytes("a") },
    });
    expect(batch.throughIndex).toBe(records.at(-1)?.index);
    expect(batch.committedIndex).toBeGreaterThanOrEqual(batch.throughIndex);
    for (const nodeId of [1, 2, 3]) {
      const pinned = await cluster.connectTo(nodeId);
      await using same = await pinned.log.subscribe({ fromIndex: 1 });
      expect((await recordsUntil(same, setsKey("b"))).records).toEqual(records);
    }
  });

  test("begins after everything that was acknowledged, if no index is given", async () => {
    await cluster.form(1, 2, 3);
    const client = await cluster.connect();
    for (const nodeId of [1, 2, 3]) {
      await setKey(client, `before ${nodeId}`);
      const pinned = await cluster.connectTo(nodeId);
      await using subscription = await pinned.log.subscribe();
      await setKey(client, `after ${nodeId}`);
      const { records } = await recordsUntil(subscription, setsKey(`after ${nodeId}`));
      expect(records.filter(setsKey(`before ${nodeId}`))).toEqual([]);
    }
  });

  test("KG1: is complete while leaders change and every node restarts", async () => {
    await cluster.form(1, 2, 3);
    const client = await cluster.connect();
    await using subscription = await client.log.subscribe({ fromIndex: 1 });
    const following = recordsUntil(subscription, setsKey("end"));
    const written: string[] = [];
    let isWriting = true;
    const writing = (async () => {
      for (let count = 0; isWriting; count += 1) {
        await setKey(client, "counter", String(count));
        written.push(String(count));
        await cluster.pass(10);
      }
    })();
    for (const nodeId of [1, 2, 3]) {
      await cluster.pass(100);
      const { nodeId: leader } = (await client.cluster.getLeader()) ?? { nodeId: 1 };
      await client.cluster.transferLeadership((leader % 3) + 1, { deadlineMs: 10_000 });
      await cluster.pass(100);
      await cluster.restartNode(nodeId);
      await cluster.pass(300);
    }
    isWriting = false;
    await writing;
    await setKey(client, "end");
    const { records } = await following;
    expect(records.map(({ index }) => index)).toEqual(firstIndices(records));
    expect(written.length).toBeGreaterThan(50);
    expect(writesOf(records)).toEqual([...written, "end"]);
    expect(new Set(records.map(({ term }) => term)).size).toBeGreaterThan(2);
    for (const nodeId of [1, 2, 3]) {
      const pinned = await cluster.connectTo(nodeId);
      await using same = await pinned.log.subscribe({ fromIndex: 1 });
      expect((await recordsUntil(same, setsKey("end"))).records).toEqual(records);
    }
  });

  test("continues in another subscription after the last batch that was read", async () => {
    await cluster.form(1, 2, 3);
    const client = await cluster.connect();
    for (let count = 0; count < 20; count += 1) await setKey(client, `k${count}`);
    const first = await client.log.subscribe({ fromIndex: 1 });
    const { value } = await first[Symbol.asyncIterator]().next();
    await first.close();
    const throughIndex = value?.throughIndex ?? 0;
    expect(throughIndex).toBeGreaterThan(0);
    const other = await cluster.connect();
    await setKey(client, "last");
    await using second = await other.log.subscribe({ fromIndex: throughIndex + 1 });
    const { records } = await recordsUntil(second, setsKey("last"));
    const all = [...(value?.records ?? []), ...records];
    expect(all.map(({ index }) => index)).toEqual(firstIndices(all));
  });
});

describe("a compacted log", () => {
  const config: Partial<NodeConfig> = { compactionEntries: 20, retainedEntriesMin: 10 };

  test("rejects earlier entries, and names the first one that it has", async () => {
    await cluster.startNode(1, { config });
    await cluster.node(1).controller.init(cluster.records([1]));
    const client = await cluster.connect();
    for (let count = 0; count < 100; count += 1) await setKey(client, `k${count}`);
    const refusal: unknown = await client.log.subscribe({ fromIndex: 1 }).catch((error: unknown) => error);
    expect(refusal).toMatchObject({ code: "index_not_available", retryable: false });
    const firstIndex = Number((refusal as { readonly details: Record<string, unknown> }).details["firstIndex"]);
    expect(firstIndex).toBeGreaterThan(1);
    await using subscription = await client.log.subscribe({ fromIndex: firstIndex });
    const { records } = await recordsUntil(subscription, setsKey("k99"));
    expect(records[0]?.index).toBe(firstIndex);
    // The node also knows it after a restart.
    await cluster.restartNode(1, { config });
    const again = await cluster.connect();
    await expect(again.log.subscribe({ fromIndex: 1 })).rejects.toMatchObject({ code: "index_not_available" });
  });
});

describe("a ticket", () => {
  test("with key prefixes gives access to entries of its keys, and to no others", async () => {
    await cluster.form(1);
    const client = await cluster.connect();
    const scoped = await cluster.connect(cluster.ticket({ access: "read", keyPrefixes: ["a/", "b/"] }));
    await using all = await scoped.log.subscribe({ fromIndex: 1 });
    await using some = await scoped.log.subscribe({ fromIndex: 1, keyPrefixes: ["a/x"] });
    for (const keyPrefixes of [["c"], ["a/", "a"], [""]]) {
      await expect(scoped.log.subscribe({ keyPrefixes })).rejects.toMatchObject({ code: "forbidden" });
    }
    const value = bytes("v");
    const pairs = ["a/x", "b/y", "c/z"].map((key) => ({ key, value }));
    await client.store.write({ kind: "setMulti", pairs });
    await client.store.write({ kind: "deleteRange", range: { kind: "prefix", prefix: "" }, all: true });
    await setKey(client, "a/xend");
    const seen = (await recordsUntil(all, setsKey("a/xend"))).records;
    expect(seen.map((record) => record.kind === "command" && [record.action, record.isPartial])).toEqual([
      [{ kind: "setMulti", pairs: pairs.slice(0, 2) }, true],
      [{ kind: "deleteRange", range: { kind: "range", start: "a/", end: "b0" } }, true],
      [{ kind: "set", key: "a/xend", value: bytes("a/xend") }, false],
    ]);
    const less = (await recordsUntil(some, setsKey("a/xend"))).records;
    expect(less.map((record) => record.kind === "command" && record.action)).toEqual([
      { kind: "setMulti", pairs: pairs.slice(0, 1) },
      { kind: "deleteRange", range: { kind: "prefix", prefix: "a/x" } },
      { kind: "set", key: "a/xend", value: bytes("a/xend") },
    ]);
  });

  test("that expires ends the subscription", async () => {
    await cluster.form(1);
    const expiresAtMs = cluster.clock.wallMs() + 1_500;
    const client = await cluster.connect(cluster.ticket({ access: "read", expiresAtMs }));
    const subscription = await client.log.subscribe();
    await expect(subscription[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: "unauthorized" });
  });
});

describe("a subscription", () => {
  test("ends when it is closed, when its signal is aborted, and with its client", async () => {
    await cluster.form(1);
    const client = await cluster.connect();
    const [closed, aborted, last] = await Promise.all([
      client.log.subscribe(),
      client.log.subscribe(),
      client.log.subscribe(),
    ]);
    const waiting = closed[Symbol.asyncIterator]().next();
    await closed.close();
    expect(await waiting).toEqual({ done: true, value: undefined });
    await closed.close();
    const abort = new AbortController();
    const other = await client.log.subscribe({}, { signal: abort.signal });
    const stopped = other[Symbol.asyncIterator]().next();
    abort.abort("enough");
    await expect(stopped).rejects.toMatchObject({ code: "timeout", cause: "enough" });
    await setKey(client, "a");
    expect((await recordsUntil(aborted, setsKey("a"))).records.length).toBeGreaterThan(0);
    for await (const { records } of last) if (records.some(setsKey("a"))) break;
    expect(await last[Symbol.asyncIterator]().next()).toEqual({ done: true, value: undefined });
    const open = aborted[Symbol.asyncIterator]().next();
    await Promise.all([expect(open).rejects.toMatchObject({ code: "shutting_down" }), client.close()]);
    await expect(client.log.subscribe()).rejects.toMatchObject({ code: "shutting_down" });
  });

  test("with invalid arguments is rejected by the client", async () => {
    await cluster.form(1);
    const client = await cluster.connect();
    const requests = [
      { fromIndex: 0 },
      { fromIndex: 1.5 },
      { keyPrefixes: [] },
      { keyPrefixes: ["\uD800"] },
      { keyPrefixes: ["x".repeat(1_025)] },
      { keyPrefixes: Array.from({ length: 17 }, () => "a") },
      { progressEveryMs: 99 },
    ];
    for (const request of requests) {
      await expect(client.log.subscribe(request)).rejects.toMatchObject({ code: "invalid_request" });
    }
  });
});
