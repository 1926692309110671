import { setTimeout as sleep } from "node:timers/promises";
import type { LogRecord, LogSubscription } from "@aspenjs/kv";
import { searchMs } from "@aspenjs/seeds";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CountingWriter } from "../src/counting-writer.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const KILLS_MIN = 4;
const COUNTER = "counter";
/** The test writes this key after the last count, so that subscribers know where to stop. */
const END = "count-end";
const WRITES_BETWEEN_KILLS = 40;
const RESTART_MS = 100;
/** Nodes record each other's restarts in their registry, in entries that subscribers do not receive. */
const SYSTEM_ENTRIES_PER_KILL_MAX = 10;

const textDecoder = new TextDecoder();

let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
}, 180_000);

afterAll(async () => {
  await cluster.close();
}, 60_000);

/** All records up to the entry that sets `END`; each batch continues where the one before it ended. */
async function follow(subscription: LogSubscription): Promise<readonly LogRecord[]> {
  const records: LogRecord[] = [];
  let throughIndex = subscription.fromIndex - 1;
  for await (const batch of subscription) {
    for (const record of batch.records) {
      expect(record.index).toBeGreaterThan(records.at(-1)?.index ?? 0);
      expect(record.index).toBeGreaterThan(throughIndex);
      records.push(record);
    }
    expect(batch.throughIndex).toBeGreaterThanOrEqual(throughIndex);
    throughIndex = batch.throughIndex;
    if (batch.records.some(isEnd)) break;
  }
  // The last batch may also hold entries that follow the write of `END`, such as a new leader's first entry.
  // Only some subscribers have received those entries by now, so the result leaves them out.
  return records.slice(0, records.findIndex(isEnd) + 1);
}

/** Compares one record at a time, because Vitest cuts off the diff of two lists of this length. */
function expectSameRecords(actual: readonly LogRecord[], expected: readonly LogRecord[]): void {
  for (let position = 0; position < Math.max(actual.length, expected.length); position += 1) {
    expect(actual[position]).toEqual(expected[position]);
  }
}

function isEnd(record: LogRecord): boolean {
  return record.kind === "command" && record.action.kind === "set" && record.action.key === END;
}

/** The values of the counter in the order of the log; a write that was sent twice counts once. */
function countsIn(records: readonly LogRecord[]): readonly number[] {
  const writes = new Set<string>();
  return records.flatMap((record) => {
    if (record.kind !== "command" || record.action.kind !== "compareAndSwap") return [];
    const write = `${record.write?.sessionId} ${record.write?.sequence}`;
    if (writes.has(write)) return [];
    writes.add(write);
    return [Number(textDecoder.decode(record.action.value))];
  });
}

test("log subscribers receive every entry once and in order while nodes are killed, leaders among them", async () => {
  const client = await cluster.connect({ deadlineMs: 60_000 });
  const subscribe = async (keyPrefixes?: readonly string[], endpoint?: string): Promise<LogSubscription> => {
    const { log } = await cluster.connect({ deadlineMs: 60_000, ...(endpoint === undefined ? {} : { endpoint }) });
    const filter = keyPrefixes === undefined ? {} : { keyPrefixes };
    return log.subscribe({ fromIndex: 1, progressEveryMs: 500, ...filter });
  };
  const followings = [
    follow(await subscribe()),
    follow(await subscribe()),
    follow(await subscribe(["count"])),
  ] as const;
  const writer = new CountingWriter(client.store, COUNTER);
  await writer.start();
  const endsAtMs = performance.now() + searchMs;
  let kills = 0;
  for (; kills < KILLS_MIN || performance.now() < endsAtMs; kills += 1) {
    await writer.advancedBy(WRITES_BETWEEN_KILLS);
    const node = kills % 2 === 0 ? await cluster.leader(client) : cluster.node(1 + ((kills >> 1) % 3));
    await node.kill();
    await writer.advancedBy(WRITES_BETWEEN_KILLS);
    await sleep(RESTART_MS);
    await node.start();
  }
  const { acknowledged, errors } = await writer.stop();
  expect(errors).toEqual([]);
  await client.store.write({ kind: "set", key: END, value: new Uint8Array() });
  const [whole, again, filtered] = await Promise.all(followings);
  const untold = (whole.at(-1)?.index ?? 0) - whole.length;
  expect(untold).toBeLessThanOrEqual(kills * SYSTEM_ENTRIES_PER_KILL_MAX);
  expect(countsIn(whole)).toEqual(Array.from({ length: acknowledged }, (_, count) => count + 1));
  expectSameRecords(again, whole);
  // A filtered subscription receives the same records of those keys, and nothing else.
  const commands = whole.filter((record) => record.kind === "command" && "key" in record.action);
  expectSameRecords(filtered, commands);
  // This write makes the log continue after `END`, so every run checks that `follow` stops there.
  await client.store.write({ kind: "set", key: "after-the-end", value: new Uint8Array() });
  // Every node can replay the log from its beginning, also those that were killed.
  for (const nodeId of [1, 2, 3]) {
    expectSameRecords(await follow(await subscribe(undefined, cluster.node(nodeId).address)), whole);
  }
}, 300_000);
