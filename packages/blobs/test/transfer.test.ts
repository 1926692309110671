import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { GROUP_BYTES } from "../src/blake3/blake3.ts";
import { addCollection, readCollection } from "../src/collections/collections.ts";
import { sampleContent } from "../src/testing/sample-content.ts";
import { SLICE_HEAD_BYTES } from "../src/transfer/wire.ts";
import { ExchangeNetwork, type BlobPeer } from "./exchange-network.ts";

const content = sampleContent(5 * 1_048_576 + 7_000);
let network: ExchangeNetwork;
let receiver: BlobPeer;
let source: BlobPeer;
let hash: string;

beforeEach(async () => {
  network = new ExchangeNetwork();
  [receiver, source] = [await network.peer("receiver"), await network.peer("source")];
  ({ hash } = await source.store.add(content));
});

async function refused(call: Promise<unknown>, code: ErrorCode): Promise<AspenError> {
  const error: unknown = await network.clock.settle(call).catch((caught: unknown) => caught);
  expect(error).toBeInstanceOf(AspenError);
  expect(error).toMatchObject({ code });
  return error as AspenError;
}

describe("from one provider", () => {
  test("WX4: a fetched blob is equal, of any size", async () => {
    const providers = [network.addressOf(source)];
    for (const byteLength of [0, 100, GROUP_BYTES, GROUP_BYTES + 1, 40 * GROUP_BYTES]) {
      const added = await source.store.add(content.subarray(0, byteLength));
      const fetched = await network.clock.settle(receiver.exchange.fetch(added.hash, { providers }));
      expect(fetched).toMatchObject({ hash: added.hash, byteLength, receivedBytes: byteLength });
    }
    const progress: number[] = [];
    const options = {
      providers,
      tag: "kept",
      onProgress: ({ presentBytes }: { presentBytes: number }) => progress.push(presentBytes),
    };
    const fetched = await network.clock.settle(receiver.exchange.fetch(hash, options));
    expect(fetched.providers).toMatchObject([{ peerId: "source", outcome: "used", wrongGroups: 0 }]);
    expect(Buffer.compare(await receiver.store.read(hash), content)).toBe(0);
    expect([receiver.store.tags.get("kept")?.hash, progress.at(-1)]).toEqual([hash, content.byteLength]);
  });

  test("WX5: a cancelled fetch leaves a partial blob, and the next one fetches the rest only", async () => {
    const slow = await network.provider("slow", source.store, { frameMs: 10 });
    const abort = new AbortController();
    const onProgress = ({ presentBytes }: { presentBytes: number }): void => {
      if (presentBytes > 2_000_000) abort.abort();
    };
    const options = { providers: [network.addressOf(slow)], signal: abort.signal, onProgress };
    await refused(receiver.exchange.fetch(hash, options), "timeout");
    const status = receiver.store.status(hash);
    expect(status).toMatchObject({ kind: "partial" });
    const rest = await network.clock.settle(receiver.exchange.fetch(hash, { providers: [network.addressOf(source)] }));
    expect(rest.receivedBytes).toBeLessThan(content.byteLength - 1_900_000);
    expect(Buffer.compare(await receiver.store.read(hash), content)).toBe(0);
  });

  test("content that is added during its fetch ends the fetch", async () => {
    const fetching = receiver.exchange.fetch(hash, { providers: [network.addressOf(source)], tag: "kept" });
    await receiver.store.add(content);
    expect(await network.clock.settle(fetching)).toMatchObject({ byteLength: content.byteLength, receivedBytes: 0 });
    expect(receiver.store.tags.get("kept")?.hash).toBe(hash);
  });

  test("ranges can be fetched and read alone", async () => {
    const range = { start: 1_000_000, end: 1_100_000 };
    const providers = [network.addressOf(source)];
    const fetched = await network.clock.settle(receiver.exchange.fetch(hash, { providers, ranges: [range] }));
    expect(fetched.receivedBytes).toBeLessThan(200_000);
    expect(Buffer.compare(await receiver.store.read(hash, range), content.subarray(range.start, range.end))).toBe(0);
    await refused(receiver.store.read(hash), "not_found");
  });

  test("a collection comes with its children", async () => {
    const children = await Promise.all(
      [1, 2, 3, 4, 5, 6, 7, 8, 9].map(async (seed) => ({
        name: `file ${seed}`,
        hash: (await source.store.add(sampleContent(seed * 9_000, seed))).hash,
      })),
    );
    const collection = await addCollection(source.store, children);
    await network.clock.settle(receiver.exchange.fetch(collection, { providers: [network.addressOf(source)] }));
    expect(await readCollection(receiver.store, collection.hash)).toEqual(children);
    for (const child of children) expect(receiver.store.status(child.hash).kind).toBe("complete");
  });

  test("WS1: the fetch of a collection fails if the sync of a small child does", async () => {
    const child = await source.store.add(sampleContent(100));
    const collection = await addCollection(source.store, [{ name: "note", hash: child.hash }]);
    vi.spyOn(receiver.store.catalog, "flush").mockImplementation(async () => {
      if (receiver.store.status(child.hash).kind === "absent") return;
      await sleep(network.clock, 1_000);
      throw new AspenError("disk_full", "no room");
    });
    await refused(receiver.exchange.fetch(collection, { providers: [network.addressOf(source)] }), "disk_full");
  });

  test("WS1: the fetch of a blob that another call has recorded waits for its sync", async () => {
    const blob = await source.store.add(sampleContent(100));
    const sync = Promise.withResolvers<void>();
    vi.spyOn(receiver.store.catalog, "flush").mockReturnValue(sync.promise);
    const added = receiver.store.add(sampleContent(100));
    await vi.waitFor(() => expect(receiver.store.status(blob.hash).kind).toBe("complete"), 30_000);
    const onFetched = vi.fn<() => void>();
    const fetched = receiver.exchange.fetch(blob, { providers: [network.addressOf(source)] }).then(onFetched);
    await network.clock.advance(1_000);
    expect(onFetched).not.toHaveBeenCalled();
    sync.resolve();
    await network.clock.settle(Promise.all([added, fetched]));
  });
});

describe("from several providers", () => {
  test("WX3: wrong content and wrong sizes are named and never visible, and the fetch is faster than from one", async () => {
    const slow = await network.provider("slow", source.store, { frameMs: 40 });
    let groupCount = 0;
    const flipping = await network.provider("flipping", source.store, {
      frameMs: 10,
      change: (frame) => {
        for (let end = frame.byteLength; end > GROUP_BYTES; end -= GROUP_BYTES) {
          groupCount += 1;
          if (groupCount % 10 === 0) frame[end - 100] = (frame[end - 100] ?? 0) ^ 1;
        }
      },
    });
    const lying = await network.provider("lying", source.store, {
      change: (frame) => new DataView(frame.buffer).setBigUint64(1, BigInt(content.byteLength + 1)),
    });
    const aloneMs = network.clock.nowMs();
    const alone = await network.peer("alone");
    await network.clock.settle(alone.exchange.fetch(hash, { providers: [network.addressOf(slow)] }));
    const togetherMs = network.clock.nowMs();
    const providers = [lying, flipping, slow].map((provider) => network.addressOf(provider));
    const fetched = await network.clock.settle(receiver.exchange.fetch(hash, { providers }));
    expect(network.clock.nowMs() - togetherMs).toBeLessThan((togetherMs - aloneMs) * 0.8);
    expect(fetched.providers.map(({ outcome }) => outcome)).toEqual([
      "lying",
      "lying",
      expect.stringMatching(/used|slow/),
    ]);
    expect(fetched.providers[1]?.wrongGroups).toBeGreaterThan(0);
    expect(Buffer.compare(await receiver.store.read(hash), content)).toBe(0);
  });

  test("WX6: receivers of the same blob help each other", async () => {
    const limited = await network.provider("limited", source.store, { frameMs: 10 });
    const fetchBoth = async (names: readonly string[], isShared: boolean) => {
      const peers = await Promise.all(names.map((name) => network.peer(name)));
      const startMs = network.clock.nowMs();
      const fetches = peers.map(({ exchange }, index) =>
        exchange.fetch(hash, {
          providers: [limited, ...(isShared ? peers.filter((_, other) => other !== index) : [])].map((provider) =>
            network.addressOf(provider),
          ),
        }),
      );
      const fetched = await network.clock.settle(Promise.all(fetches));
      for (const { store } of peers) expect(Buffer.compare(await store.read(hash), content)).toBe(0);
      return { elapsedMs: network.clock.nowMs() - startMs, fetched };
    };
    const apart = await fetchBoth(["first", "second"], false);
    const together = await fetchBoth(["third", "fourth"], true);
    const helpers = together.fetched.map(({ providers }) => providers[1]);
    expect(helpers).toMatchObject(helpers.map(() => ({ outcome: "used", wrongGroups: 0 })));
    expect(together.elapsedMs).toBeLessThan(apart.elapsedMs * 0.75);
  });

  test("WX6: a fetch ends when its providers have only parts, and receive no more", async () => {
    const partial = await network.peer("partial");
    const ranges = [{ start: 0, end: 2_000_000 }];
    await network.clock.settle(partial.exchange.fetch(hash, { providers: [network.addressOf(source)], ranges }));
    const error = await refused(
      receiver.exchange.fetch(hash, { providers: [network.addressOf(partial)] }),
      "unavailable",
    );
    expect(error.message).toContain("it has only a part of the blob");
    expect(receiver.store.status(hash)).toMatchObject({ kind: "partial" });
    const range = { start: 1_000_000, end: 1_900_000 };
    expect(Buffer.compare(await receiver.store.read(hash, range), content.subarray(range.start, range.end))).toBe(0);
  });

  test("a provider that is gone is replaced by one that is found", async () => {
    const findProviders = async function* () {
      await Promise.resolve();
      yield network.addressOf(source);
    };
    const providers = [network.addressOf({ name: "gone" })];
    const fetched = await network.clock.settle(receiver.exchange.fetch(hash, { providers, findProviders }));
    expect(fetched.providers.map(({ outcome }) => outcome)).toEqual(["failed", "used"]);
  });
});

describe("refusals", () => {
  test("WX1: what a provider lacks, or may not give, is not found", async () => {
    const guarded = await network.peer("guarded", { mayRead: () => false });
    await guarded.store.add(content);
    const error = await refused(
      receiver.exchange.fetch(hash, { providers: [network.addressOf(guarded)] }),
      "unavailable",
    );
    expect(error.message).toContain("guarded: ");
    expect(await network.clock.settle(receiver.exchange.ask("guarded", [hash]))).toEqual([{ kind: "absent" }]);
    await refused(receiver.exchange.fetch("0".repeat(64), { providers: [network.addressOf(source)] }), "unavailable");
    await refused(receiver.exchange.fetch(hash, { providers: [] }), "unavailable");
  });

  test("WX2: ranges that overlap, are too many or lie after the end are rejected", async () => {
    const providers = [network.addressOf(source)];
    const many = Array.from({ length: 10_000 }, (_, index) => ({ start: 2 * index, end: 2 * index + 1 }));
    const wrong = [
      many,
      [{ start: 0, end: 9 }, { start: 5 }],
      [{ start: content.byteLength, end: content.byteLength + 1 }],
    ];
    for (const ranges of wrong) {
      await refused(receiver.exchange.fetch(hash, { providers, ranges }), "invalid_request");
    }
  });

  test("a frame that claims 2^53 bytes costs its sender the fetch, and nothing is allocated", async () => {
    const boasting = await network.provider("boasting", source.store, {
      change: (frame) => frame.byteLength > SLICE_HEAD_BYTES && new DataView(frame.buffer).setBigUint64(1, 2n ** 53n),
    });
    const error = await refused(
      receiver.exchange.fetch(hash, { providers: [network.addressOf(boasting)] }),
      "unavailable",
    );
    expect(error.message).toContain("9007199254740992 bytes");
    expect(receiver.store.list()).toEqual([]);
  });

  test("a push is rejected by default, and is a fetch where it is allowed", async () => {
    const open = await network.peer("open", { mayPush: (peerId) => peerId === "source" });
    for (const { name } of [open, receiver]) {
      await network.clock.settle(
        source.transport.connect(network.addressOf({ name }).addresses[0] ?? "", { deadlineMs: 1_000 }),
      );
    }
    await refused(source.exchange.push("receiver", { hash, format: "raw" }), "forbidden");
    await network.clock.settle(source.exchange.push("open", { hash, format: "raw" }));
    expect(await network.clock.settle(source.exchange.ask("open", [hash]))).toEqual([
      { kind: "complete", byteLength: content.byteLength },
    ]);
  });
});
