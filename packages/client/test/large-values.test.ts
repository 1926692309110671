import { encodeValueBlob } from "@aspenjs/kv/internal";
import type { TransportStream, ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { Blake3, BlobHasher, GroupRanges, memoryContent, readSlice } from "@aspenjs/blobs/internal";
import {
  decodeBlobStreamRequest,
  encodeBlobStreamEvent,
  markSliceEvent,
  SLICE_EVENT_HEAD_BYTES,
  type ReadBlobStream,
} from "@aspenjs/protocol/internal";
import { freeBytes } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { ScriptedCluster } from "./scripted-cluster.ts";

const VALUE = new SeededRandom(1).bytes(200_000);
const hasher = new BlobHasher(new Blake3());
hasher.update(VALUE);
const { hash: hashBytes, outboard } = hasher.finish();
const BLOB: ValueBlob = { hash: Buffer.from(hashBytes).toString("hex"), byteLength: VALUE.byteLength };

/** What a node does after this many chunks of a value. */
type Fault = (stream: TransportStream) => Promise<void>;

/** Nodes that send the value, each with its fault in the order in which they are asked. The last one has none. */
class ServedValue {
  readonly requests: ReadBlobStream[] = [];
  /** Streams whose client has ended its direction. */
  endedCount = 0;
  readonly cluster: ScriptedCluster;
  readonly #faults: Fault[];

  constructor(cluster: ScriptedCluster, ...faults: Fault[]) {
    this.cluster = cluster;
    this.#faults = faults;
    cluster.serveValues = (stream) => this.#serve(stream);
    cluster.log.write({ kind: "set", key: "film", value: encodeValueBlob(BLOB) }, undefined);
  }

  async read(): Promise<Uint8Array> {
    const client = await this.cluster.connect();
    const reading = client.store.get({ key: "film" }, { deadlineMs: 10_000 });
    return (await this.cluster.clock.settle(reading)).entry?.value ?? new Uint8Array();
  }

  async #awaitEnd(stream: TransportStream): Promise<void> {
    try {
      for await (const _chunk of stream);
      this.endedCount += 1;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
    }
  }

  async #serve(stream: TransportStream): Promise<void> {
    const request = decodeBlobStreamRequest(stream.header);
    if (request.kind !== "read") throw new AspenError("unsupported", "this node serves one value");
    this.requests.push(request);
    void this.#awaitEnd(stream);
    const fault = this.#faults.shift();
    const groups = GroupRanges.of({ start: request.startGroup, end: request.endGroup });
    const frames = readSlice(memoryContent(VALUE, outboard), groups, {
      frameGroups: 2,
      headBytes: SLICE_EVENT_HEAD_BYTES,
    });
    let count = 0;
    for await (const frame of frames) {
      if (count === 3 && fault !== undefined) await fault(stream);
      markSliceEvent(frame);
      await stream.write(frame);
      count += 1;
    }
    await stream.end();
  }
}

test("a read leaves no stream open", async () => {
  const served = new ServedValue(await new ScriptedCluster().start(1));
  expect(Buffer.compare(await served.read(), VALUE)).toBe(0);
  expect(served.endedCount).toBe(1);
});

test("each piece of a stream has memory of its own, which its reader may free", async () => {
  const { cluster } = new ServedValue(await new ScriptedCluster().start(1));
  const client = await cluster.connect();
  const copies: Uint8Array[] = [];
  const read = async (): Promise<void> => {
    for await (const piece of (await client.store.getStream({ key: "film" })) ?? []) {
      expect(piece.buffer.byteLength).toBe(piece.byteLength);
      copies.push(new Uint8Array(piece));
      freeBytes(piece);
    }
  };
  await cluster.clock.settle(read());
  expect(Buffer.compare(Buffer.concat(copies), VALUE)).toBe(0);
});

test("a read continues on another node where the first one failed", async () => {
  const cluster = await new ScriptedCluster().start(2);
  const lost = async (): Promise<void> => {
    // The client reads what was sent before.
    await new Promise<void>((resolve) => void cluster.clock.setTimer(100, resolve));
    throw new AspenError("unavailable", "the node stops");
  };
  const served = new ServedValue(cluster, lost);
  expect(Buffer.compare(await served.read(), VALUE)).toBe(0);
  expect(served.requests.map(({ startGroup }) => startGroup)).toEqual([0, 6]);
});

test("a node that falls silent is given up, and one that says that it works is not", async () => {
  const cluster = await new ScriptedCluster().start(2);
  const pass = (delayMs: number) => new Promise<void>((resolve) => void cluster.clock.setTimer(delayMs, resolve));
  const silent = (): Promise<void> => new Promise(() => {});
  const working: Fault = async (stream) => {
    for (let seconds = 0; seconds < 30; seconds += 1) {
      await pass(1_000);
      await stream.write(encodeBlobStreamEvent({ kind: "working" }));
    }
  };
  const served = new ServedValue(cluster, silent, working);
  const startedAtMs = cluster.clock.nowMs();
  expect(Buffer.compare(await served.read(), VALUE)).toBe(0);
  expect(served.requests).toHaveLength(2);
  expect(cluster.clock.nowMs() - startedAtMs).toBeGreaterThan(30_000);
});

test("wrong content is not returned", async () => {
  const wrong: Fault = async (stream) => {
    const frame = new Uint8Array(32_768 + SLICE_EVENT_HEAD_BYTES);
    markSliceEvent(frame);
    await stream.write(frame);
  };
  const served = new ServedValue(await new ScriptedCluster().start(2), wrong);
  expect(Buffer.compare(await served.read(), VALUE)).toBe(0);
  const broken = new ServedValue(await new ScriptedCluster().start(2), wrong, wrong);
  await expect(broken.read()).rejects.toMatchObject({ code: "corrupt" });
});

test("a refusal of the node ends a write whose source has nothing to send", async () => {
  const cluster = await new ScriptedCluster().start(1);
  cluster.serveValues = async () => {
    throw new AspenError("disk_full", "no room");
  };
  const client = await cluster.connect();
  async function* source(): AsyncGenerator<Uint8Array> {
    yield VALUE;
    await new Promise(() => {});
  }
  const writing = client.store.putStream({ key: "film", source: source() }, { deadlineMs: 5_000 });
  await expect(cluster.clock.settle(writing)).rejects.toMatchObject({ code: "disk_full" });
});
