import { encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../test/memory-cluster.ts";
import { DRIFT_BOUNDS_DEFAULT } from "../core/observation/clock-estimate.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const CALL = { deadlineMs: 10_000 };
let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(() => cluster.close());

describe("a client", () => {
  test("has to show a ticket before its first request", async () => {
    await cluster.form(1);
    const gate = { mayConnect: () => true, mayUse: () => true };
    const transport = cluster.network.createTransport("client without a ticket", { gate });
    await transport.start();
    const peerId = await transport.connect(cluster.node(1).addresses[0] ?? "", CALL);
    const request = (body: Uint8Array) => transport.request(peerId, PROTOCOL_IDS.client, body, CALL);
    await expect(request(bytes("garbage"))).rejects.toMatchObject({ code: "invalid_request" });
    await expect(request(new Uint8Array([0x83, 1, 12, 0x18, 100]))).rejects.toMatchObject({ code: "unauthorized" });
    await transport.stop();
  });

  test.each([
    ["has not listed its features", undefined],
    ["lists too few features", ["largeValues"]],
  ])("KV3: is told to upgrade if it %s", async (_name, features) => {
    await cluster.form(1);
    const gate = { mayConnect: () => true, mayUse: () => true };
    const transport = cluster.network.createTransport("old client", { gate });
    await transport.start();
    const peerId = await transport.connect(cluster.node(1).addresses[0] ?? "", CALL);
    const send = (body) => transport.request(peerId, PROTOCOL_IDS.client, body, CALL);
    const ask = (request) => send(encodeClientCall({ ...CALL, request }));
    const readStream = async (protocol) =>
      Array.fromAsync(await transport.openStream(peerId, protocol, Uint8Array.of(0x82, 0xf6, 0x80), CALL));
    const get = { kind: "get", key: "k", consistency: "linearizable" };
    const advice = "too old for the cluster. Upgrade it";
    await ask({ kind: "hello", ticket: cluster.ticketBytes() });
    if (features !== undefined) await ask({ kind: "exchangeFeatures", features });
    await expect(ask(get)).rejects.toThrow(advice);
    await expect(readStream(PROTOCOL_IDS.log)).rejects.toThrow(advice);

    await ask({ kind: "exchangeFeatures", features: ["largeValues", "writeLevel1"] });
    await ask(get);
    await expect(send(Uint8Array.of(0x83, 1, 0x18, 24, 0x18, 100))).rejects.toThrow(advice);
    await expect(readStream(PROTOCOL_IDS.retiredLog)).rejects.toThrow(advice);
    await transport.stop();
  });

  test("can ask a node how it sees the other members", async () => {
    const observation = { driftBounds: DRIFT_BOUNDS_DEFAULT, diskAvailableBytes: async () => 12_345 };
    await cluster.startNode(1, { observation });
    await cluster.startNode(2, { observation: undefined });
    await cluster.startNode(3, { wallAheadMs: 5_000 });
    await cluster.node(1).controller.init(cluster.records([1, 2, 3]));
    const client = await cluster.connectTo(1, cluster.ticket({ access: "read" }));
    await cluster.eventually(async () => {
      expect(await client.observe()).toMatchObject({
        nodeId: 1,
        diskAvailableBytes: 12_345,
        peers: [
          { nodeId: 2, contact: "answering", clock: { standing: "steady" } },
          { nodeId: 3, contact: "answering", clock: { standing: "alarming" } },
        ],
      });
    });
    const withoutObserver = await cluster.connectTo(2);
    const nothing = { nodeId: 2, diskAvailableBytes: undefined, peers: [], reach: undefined };
    expect(await withoutObserver.observe()).toEqual(nothing);
  });

  test("can ask a node what it has done since its start", async () => {
    await cluster.form(1);
    const client = await cluster.connectTo(1);
    await client.store.write({ kind: "set", key: "a", value: bytes("1") });
    await client.store.get({ key: "a" });
    await client.store.watch({ filter: { kind: "key", key: "a" } });
    const { leaderChanges, ...activity } = await client.activity();
    expect(activity).toMatchObject({ nodeId: 1, writes: { count: 1 }, reads: { count: 1 }, watchCount: 1 });
    expect(leaderChanges.at(-1)).toMatchObject({ leader: 1 });
  });
});
