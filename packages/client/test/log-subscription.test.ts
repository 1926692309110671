import type { LogBatch, LogRecord, LogSubscription } from "@aspenjs/kv";
import type { LogIndex, TransportStream } from "@aspenjs/ports";
import {
  decodeLogStreamRequest,
  encodeLogStreamEvent,
  joinFrames,
  type LogStreamEvent,
} from "@aspenjs/protocol/internal";
import { describe, expect, test } from "vitest";
import { ScriptedCluster } from "./scripted-cluster.ts";

const LAST = 5;

const blank = (index: LogIndex): LogRecord => ({ index, term: 1, kind: "blank" });
const opened = (fromIndex: LogIndex): LogStreamEvent => ({ kind: "opened", fromIndex });
const record = (index: LogIndex): LogStreamEvent => ({ kind: "record", record: blank(index) });
const progress = (throughIndex: LogIndex): LogStreamEvent => ({ kind: "progress", throughIndex, committedIndex: LAST });

async function send(stream: TransportStream, events: readonly LogStreamEvent[]): Promise<void> {
  await stream.write(joinFrames(events.map(encodeLogStreamEvent)));
}

/** Sends all entries from the requested index on, each in a batch of its own. */
async function serveCorrectly(stream: TransportStream): Promise<void> {
  const { fromIndex = LAST + 1 } = decodeLogStreamRequest(stream.header);
  await send(stream, [opened(fromIndex)]);
  for (let index = fromIndex; index <= LAST; index += 1) await send(stream, [record(index), progress(index)]);
  for await (const _chunk of stream) continue;
}

async function indexesOf(subscription: LogSubscription): Promise<readonly LogIndex[]> {
  const indexes: LogIndex[] = [];
  for await (const batch of subscription) {
    indexes.push(...batch.records.map(({ index }) => index));
    if (batch.throughIndex >= LAST) break;
  }
  return indexes;
}

describe("a log subscription", () => {
  test.each<readonly [string, readonly LogStreamEvent[]]>([
    ["an entry twice in a batch", [opened(1), record(1), record(1), progress(1)]],
    ["an entry again in the next batch", [opened(1), record(1), progress(1), record(1), progress(1)]],
    ["entries in another order", [opened(1), record(2), record(1), progress(2)]],
    ["progress before its records", [opened(1), record(1), record(2), progress(1)]],
    ["records before opened", [record(1), progress(1), opened(1)]],
    ["a later start than requested", [opened(3), record(3), progress(3)]],
    ["records without progress", [opened(1), record(1)]],
    ["nothing", []],
  ])("CL1: after a node that sends %s, another one continues without gaps or duplicates", async (_name, events) => {
    const cluster = new ScriptedCluster();
    let streamCount = 0;
    cluster.serveLog = async (stream, count) => {
      streamCount = count + 1;
      if (count > 0) return serveCorrectly(stream);
      if (events.length > 0) await send(stream, events);
    };
    await cluster.start(2);
    const client = await cluster.connect();
    const subscription = await cluster.clock.settle(client.log.subscribe({ fromIndex: 1 }));
    expect(await cluster.clock.settle(indexesOf(subscription))).toEqual([1, 2, 3, 4, 5]);
    expect(streamCount).toBe(2);
  });

  test("CC1: no stream opens before the node has heard the client's features", async () => {
    const cluster = new ScriptedCluster();
    const failuresLeft: number[] = [];
    cluster.failingExchanges = 3;
    cluster.serveLog = (stream) => {
      failuresLeft.push(cluster.failingExchanges);
      return serveCorrectly(stream);
    };
    await cluster.start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.log.subscribe({ fromIndex: 1 }));
    expect(failuresLeft).toEqual([0]);
  });

  test("CL1: the position is the last progress, even if entries were left out", async () => {
    const cluster = new ScriptedCluster();
    const asked: (LogIndex | undefined)[] = [];
    cluster.serveLog = async (stream, count) => {
      asked.push(decodeLogStreamRequest(stream.header).fromIndex);
      if (count > 0) return serveCorrectly(stream);
      await send(stream, [opened(1), record(2), progress(3)]);
    };
    await cluster.start(2);
    const client = await cluster.connect();
    const subscription = await cluster.clock.settle(client.log.subscribe({ fromIndex: 1 }));
    const batches: LogBatch[] = [];
    const reading = (async () => {
      for await (const batch of subscription) {
        batches.push(batch);
        if (batch.throughIndex >= LAST) break;
      }
    })();
    await cluster.clock.settle(reading);
    expect(batches[0]).toEqual({ records: [blank(2)], throughIndex: 3, committedIndex: LAST });
    expect(asked).toEqual([1, 4]);
  });
});
