import { limits as apiLimits } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { AspenClient } from "@aspenjs/client";
import { encodeDirectoryIndex } from "@aspenjs/blobs/internal";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { MemoryCluster } from "./memory-cluster.ts";

const CONTENT = new Uint8Array(1_100_000).map((_byte, at) => at % 251);
const DIRECTORY = Buffer.concat([
  encodeDirectoryIndex([{ name: "a", byteLength: CONTENT.byteLength, isExecutable: false }]),
  CONTENT,
]);

let cluster: MemoryCluster;
/** The timers of nodes, clients and transports that have neither fired nor been cancelled. */
let timers: Set<{ readonly delayMs: number; readonly callback: () => void }>;

beforeEach(async () => {
  cluster = new MemoryCluster();
  timers = new Set();
  const { setTimer } = cluster.clock;
  cluster.clock.setTimer = (delayMs, callback) => {
    const timer = { delayMs, callback };
    timers.add(timer);
    const cancel = setTimer(delayMs, () => {
      timers.delete(timer);
      callback();
    });
    return () => {
      timers.delete(timer);
      cancel();
    };
  };
});

afterEach(() => cluster.close());

async function timersLeft(): Promise<readonly string[]> {
  await cluster.pass(0);
  return [...timers].map(({ delayMs, callback }) => `${delayMs} ms: ${String(callback)}`);
}

async function readFirst(stream: AsyncIterable<unknown> | undefined): Promise<void> {
  expect(await stream?.[Symbol.asyncIterator]().next()).toMatchObject({ done: false });
}

/** Begins every kind of stream, and ends none. @returns the calls that wait */
async function leaveStreamsOpen(user: AspenClient | AspenNode): Promise<readonly Promise<unknown>[]> {
  const { store, documents } = user;
  const progress = { progressEveryMs: 60_000 };
  await store.write({ kind: "set", key: "film", value: CONTENT, ttlMs: 600_000 });
  await documents.create("notes");
  await readFirst(await store.getStream({ key: "film" }));
  await readFirst(await store.watch({ filter: { kind: "key", key: "film" }, fromRevision: 1, ...progress }));
  if ("blobs" in user) {
    const { blobs, log } = user;
    const directory = await blobs.add(DIRECTORY, { tag: "directory", isDirectory: true });
    await readFirst(await blobs.get((await blobs.add(CONTENT)).hash));
    await readFirst(await blobs.getDirectory(directory.hash));
    await readFirst(await log.subscribe({ fromIndex: 1, ...progress }));
  }
  const isUploading = Promise.withResolvers<void>();
  async function* stalled(): AsyncGenerator<Uint8Array> {
    yield CONTENT;
    isUploading.resolve();
    await new Promise(() => {});
  }
  const quiet = await store.watch({ filter: { kind: "key", key: "quiet" } });
  const waiting = [
    store.putStream({ key: "upload", source: stalled() }),
    quiet[Symbol.asyncIterator]().next(),
    documents.open("notes").changes().next(),
  ];
  for (const call of waiting) call.catch(() => {});
  await isUploading.promise;
  await cluster.pass(100);
  return waiting;
}

async function stopNodes(): Promise<void> {
  await Promise.all([...cluster.nodes.values()].map((node) => node.stop()));
}

describe("no timer keeps the process alive", () => {
  test("after a client is closed in the middle of its streams", async () => {
    await cluster.form(1, 2, 3);
    const client = await cluster.connect();
    const waiting = await leaveStreamsOpen(client);
    await client.close();
    for (const call of waiting) await expect(call).rejects.toMatchObject({ code: "shutting_down" });
    await stopNodes();
    expect(await timersLeft()).toEqual([]);
  });

  test("after nodes stop in the middle of streams, and the client is closed while it looks for another one", async () => {
    await cluster.form(1, 2, 3);
    const client = await cluster.connect();
    const waiting = await leaveStreamsOpen(client);
    await stopNodes();
    const reading = client.store.readBlob({ hash: "0".repeat(64), byteLength: CONTENT.byteLength });
    reading.catch(() => {});
    await cluster.pass(2_000);
    await client.close();
    for (const call of [reading, ...waiting]) await expect(call).rejects.toBeInstanceOf(AspenError);
    expect(await timersLeft()).toEqual([]);
  });

  test("after a node stops in the middle of the streams of the application that runs it", async () => {
    await cluster.form(1);
    const waiting = await leaveStreamsOpen(cluster.node(1));
    await stopNodes();
    for (const call of waiting) await expect(call).rejects.toMatchObject({ code: "shutting_down" });
    expect(await timersLeft()).toEqual([]);
  });

  test("after a node stops while the others fetch an upload from it", async () => {
    await cluster.form(1, 2, 3);
    const { leader = 1 } = await cluster.node(1).controller.currentState();
    const delayResponses = (ms: number): void => {
      for (const id of [1, 2, 3]) cluster.network.setDelay({ kind: "fixed", ms }, `peer-${id}`, `peer-${leader}`);
    };
    const client = await cluster.connectTo(leader);
    await client.blobs.add(CONTENT.subarray(1));
    delayResponses(100);
    const adding = client.blobs.add(CONTENT);
    adding.catch(() => {});
    await cluster.eventually(() => expect(cluster.blobStoreOf(leader).list({ limit: 10 })).toHaveLength(2));
    delayResponses(30_000);
    await stopNodes();
    await client.close();
    // What the network has delayed arrives.
    await cluster.pass(30_000);
    expect(await timersLeft()).toEqual([]);
  });

  test("after a node stops while it waits for a learner to catch up", async () => {
    await cluster.form(1);
    const { store, controller } = cluster.node(1);
    const keys = Array.from({ length: 2 * apiLimits.promotionLagEntriesMax }, (_item, number) => `key/${number}`);
    for (const key of keys) await store.write({ kind: "set", key, value: new Uint8Array() });
    const { record } = await cluster.startNode(2);
    cluster.network.setDelay({ kind: "fixed", ms: 100 });
    const adding = controller.addLearner(record, { waitForCatchUp: true, deadlineMs: 600_000 });
    adding.catch(() => {});
    await cluster.eventually(async () => expect((await controller.currentState()).membership.learners).toEqual([2]));
    await cluster.node(2).stop();
    await stopNodes();
    // What the network has delayed arrives.
    await cluster.pass(100);
    expect(await timersLeft()).toEqual([]);
    await expect(adding).rejects.toMatchObject({ code: "shutting_down" });
  });
});
