import { clientTicketBytes, decodeClientAnswer, encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import { CLIENT_FEATURES } from "@aspenjs/protocol/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const LATER = { deadlineMs: 5_000 };
let cluster: MemoryCluster;

beforeEach(async () => {
  cluster = new MemoryCluster();
  cluster.network.setDelay({ kind: "fixed", ms: 1 });
  await cluster.form(1, 2, 3);
  await set(await cluster.connect(), "a", 1);
});

afterEach(() => cluster.close());

function set(client, key, byte) {
  return client.store.write({ kind: "set", key, value: Uint8Array.of(byte) });
}

/** Sends requests as they are. */
async function rawClient(nodeId, ticket = {}) {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const transport = cluster.network.createTransport(`raw-${nodeId}`, { gate });
  await transport.start();
  const peerId = await transport.connect(cluster.node(nodeId).addresses[0], LATER);
  const ask = async (request) => {
    const body = encodeClientCall({ ...LATER, request });
    return decodeClientAnswer(request.kind, await transport.request(peerId, PROTOCOL_IDS.client, body, LATER));
  };
  await ask({ kind: "hello", ticket: clientTicketBytes(cluster.ticket(ticket)).bytes });
  await ask({ kind: "exchangeFeatures", features: CLIENT_FEATURES });
  return ask;
}

const getWitnessed = (key, ...witnesses) => ({ kind: "getWitnessed", key, witnesses });

test("only the leader leaves the confirmation to witnesses, and only to a quorum", async () => {
  const [leader, follower] = [await rawClient(1), await rawClient(2)];
  const { term } = await cluster.node(1).controller.currentState();
  const entry = { value: new Uint8Array([1]) };
  expect(await follower({ kind: "getTerm" })).toEqual({ term, leader: 1 });
  expect(await leader(getWitnessed("a", "peer-2"))).toMatchObject({ term, entry, consistency: "linearizable" });
  expect(await leader(getWitnessed("a", "peer-9"))).toMatchObject({ term: undefined, entry });
  expect(await follower(getWitnessed("a", "peer-1", "peer-3"))).toMatchObject({ term: undefined, entry });
});

test("a leader rejects witnesses while many clients read, and still answers their gets", async () => {
  const leader = await rawClient(1);
  const readers = await Promise.all(Array.from({ length: 8 }, () => cluster.connect()));
  for (let round = 0; round < 20; round += 1) await Promise.all(readers.map(({ store }) => store.get({ key: "a" })));
  await expect(leader(getWitnessed("a", "peer-2"))).rejects.toMatchObject({ code: "resource_exhausted" });
  expect(await leader({ kind: "get", key: "a", consistency: "linearizable" })).toMatchObject({ entry: { key: "a" } });
});

test("without witnesses, a leader that is cut off does not respond", async () => {
  const leader = await rawClient(1);
  for (const peerId of ["peer-2", "peer-3"]) {
    cluster.network.partition("peer-1", peerId, { how: "stall", direction: "both" });
  }
  await expect(leader(getWitnessed("a"))).rejects.toMatchObject({ retryable: true });
});

test("a read with witnesses is rejected wherever a get is", async () => {
  const leader = await rawClient(1, { access: "read", keyPrefixes: ["app/"] });
  await expect(leader(getWitnessed("a", "peer-2"))).rejects.toMatchObject({ code: "forbidden" });
  const unlimited = await rawClient(2);
  await expect(unlimited(getWitnessed("\0session-key", "peer-1"))).rejects.toMatchObject({ retryable: false });
});

test("CT1: a client with witnesses reads in one round trip, and sees what a later leader has written", async () => {
  const reader = await cluster.connect(cluster.ticket({ access: "read", keyPrefixes: ["a"] }));
  const read = async () => (await reader.store.get({ key: "a" })).entry.value[0];
  for (let count = 0; count < 50; count += 1) await read();
  const startMs = cluster.clock.nowMs();
  expect(await read()).toBe(1);
  expect(cluster.clock.nowMs() - startMs).toBe(2);

  const writer = await cluster.connect(cluster.ticket({ addresses: cluster.node(2).addresses }));
  for (const peerId of ["peer-2", "peer-3", "client-3"]) {
    cluster.network.partition("peer-1", peerId, { how: "reset", direction: "both" });
  }
  await set(writer, "a", 2);
  expect(await cluster.node(1).controller.getMetrics()).toMatchObject({ role: "leader" });
  expect(await read()).toBe(2);
});
