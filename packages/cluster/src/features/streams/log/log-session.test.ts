import { limits } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { checkLogStreams, SteppedReader } from "../../../../test/models/log-stream-model.ts";
import { ServedLog } from "../../../../test/served-log.ts";

const NODES = 3;

describe("a log stream", () => {
  test("KG1, KG2: gives a subscriber each entry once and in order, or ends with `lagged` when it has to", async () => {
    const counts = await checkLogStreams({ seed: 1, numRuns: 100 });
    for (const count of Object.values(counts)) expect(count).toBeGreaterThan(3);
  });

  test("KG2: of a client that does not read stops the reads of the node, and continues at the same entry", async () => {
    const { log, subscription } = await stalled(30);
    const [node] = log.nodes;
    const readBefore = Math.max(...(node?.reads ?? []));
    // Only the buffers of client and transport, and one page, are filled.
    expect(readBefore).toBeLessThan(20);
    await log.clock.advance(60_000);
    expect(Math.max(...(node?.reads ?? []))).toBe(readBefore);
    const reader = new SteppedReader(subscription);
    while (reader.throughIndex < 30) {
      reader.read();
      await log.clock.advance(5);
    }
    expect(reader.indices).toEqual(Array.from({ length: 30 }, (_, position) => position + 1));
  });

  test("KG2: ends with `lagged` when every node has compacted the next entry", async () => {
    const { log, subscription } = await stalled(30);
    for (const node of log.nodes) node.purgeThrough(29);
    const reader = new SteppedReader(subscription);
    for (let turn = 0; turn < 200 && reader.end === undefined; turn += 1) {
      reader.read();
      await log.clock.advance(50);
    }
    const count = reader.indices.length;
    expect(reader.indices).toEqual(Array.from({ length: count }, (_, position) => position + 1));
    expect(count).toBeLessThan(30);
    expect(reader.end).toMatchObject({ code: "lagged", details: { lastIndex: count } });
  });

  test("continues at another node that still has the next entry, and a refusal names the first entry of all nodes", async () => {
    const log = await new ServedLog().start(NODES);
    const { clock } = log;
    for (let count = 0; count < 10; count += 1) log.commit({ kind: "delete", key: "a" });
    for (const [position, node] of log.nodes.entries()) {
      node.applyThrough(10);
      node.purgeThrough(8 - position * 2);
    }
    const client = await log.connect();
    const refused = client.log.subscribe({ fromIndex: 4 });
    await expect(clock.settle(refused)).rejects.toMatchObject({
      code: "index_not_available",
      details: { firstIndex: 5 },
    });
    const reader = new SteppedReader(await clock.settle(client.log.subscribe({ fromIndex: 5 })));
    reader.read();
    await clock.advance(50);
    expect(reader.indices).toEqual([5, 6, 7]);
    await clock.settle(client.close());
    reader.read();
    reader.read();
    await clock.advance(50);
    reader.read();
    await clock.advance(50);
    expect(reader.end?.code).toBe("shutting_down");
  });

  test("KG3: is restricted or ended from the next page on when the ticket is", async () => {
    const log = await new ServedLog().start(1);
    const { clock } = log;
    const node = log.node(1);
    const client = await log.connect();
    const reader = new SteppedReader(await clock.settle(client.log.subscribe({ fromIndex: 1 })));
    const commit = async (key: string) => {
      node.applyThrough(log.commit({ kind: "delete", key }));
      reader.read();
      await clock.advance(10);
    };
    await commit("a");
    node.authorize = () => ["b"];
    await commit("a");
    await commit("b");
    expect(reader.indices).toEqual([1, 3]);
    node.authorize = () => {
      throw new AspenError("forbidden", "the ticket was revoked");
    };
    await commit("b");
    await clock.advance(5_000);
    expect(reader.indices).toEqual([1, 3]);
    expect(reader.end?.code).toBe("forbidden");
  });

  test("KG1: sends an entry as soon as it is applied, also right before and after a progress message", async () => {
    const log = await new ServedLog().start(1);
    const { clock } = log;
    const client = await log.connect();
    const subscription = await clock.settle(client.log.subscribe({ fromIndex: 1 }));
    const reader = new SteppedReader(subscription);
    // Progress messages come once a second: commits fall before, into and after that moment.
    for (let count = 1; count <= 400; count += 1) {
      await clock.advance(count % 2 === 0 ? 499 : count % 7);
      log.node(1).applyThrough(log.commit({ kind: "delete", key: "a" }));
      reader.read();
      await clock.advance(10);
      expect(reader.indices.length).toBe(count);
    }
  });

  test("moves to another node when its own has known no leader for long", async () => {
    const log = await new ServedLog().start(2);
    const { clock } = log;
    const client = await log.connect();
    const reader = new SteppedReader(await clock.settle(client.log.subscribe({ fromIndex: 1 })));
    const left = log.nodes.find(({ reads }) => reads.length > 0);
    if (left === undefined) throw new Error("one of the nodes was asked");
    left.hasLeader = false;
    const index = log.commit({ kind: "delete", key: "a" });
    for (const node of log.nodes) if (node !== left) node.applyThrough(index);
    reader.read();
    await clock.advance(2_500);
    expect(reader.indices).toEqual([]);
    await clock.advance(3_000);
    expect(reader.indices).toEqual([index]);
  });

  test("reports its position while it has no entries to send", async () => {
    const log = await new ServedLog().start(1);
    const { clock } = log;
    const client = await log.connect();
    const request = { fromIndex: 1, keyPrefixes: ["b"], progressEveryMs: 1_000 };
    const reader = new SteppedReader(await clock.settle(client.log.subscribe(request)));
    for (let count = 0; count < 20; count += 1) log.commit({ kind: "delete", key: "a" });
    log.node(1).applyThrough(12);
    for (let second = 0; second < 4; second += 1) {
      reader.read();
      await clock.advance(1_000);
    }
    expect(reader.batches.at(-1)).toEqual({ records: [], throughIndex: 12, committedIndex: 20 });
    expect(reader.batches.length).toBeGreaterThan(2);
  });
});

/** A subscription to this many entries with the largest values, from which nothing is read. */
async function stalled(count: number) {
  const log = await new ServedLog().start(2);
  const value = new Uint8Array(limits.valueBytesMax);
  for (let item = 0; item < count; item += 1) log.commit({ kind: "set", key: "a", value });
  for (const node of log.nodes) node.applyThrough(count);
  const client = await log.connect();
  const subscription = await log.clock.settle(client.log.subscribe({ fromIndex: 1 }));
  await log.clock.advance(20_000);
  return { log, subscription };
}
