import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";
import { WriteScheduler } from "../../features/streams/watch/write-scheduler.ts";
import { limits } from "../../limits.ts";
import { ClientLoad } from "./client-load.ts";

const SET = { kind: "set", key: "k", value: new Uint8Array(1) } as const;
const STALL = { how: "stall", direction: "both" } as const;
let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(async () => {
  vi.restoreAllMocks();
  await cluster.close();
});

/** @returns the leader first */
async function form(): Promise<number[]> {
  await cluster.form(1, 2, 3);
  await cluster.node(1).store.write(SET);
  const { leader } = await cluster.node(1).controller.currentState();
  return [1, 2, 3].toSorted((left, right) => Number(right === leader) - Number(left === leader));
}

const fill = (nodeId: number) =>
  Promise.all(Array.from({ length: limits.fewClientsMax }, () => cluster.connectTo(nodeId)));
const peerOf = (nodeId: number) => cluster.records([nodeId])[0].peerId;
const termOf = async (nodeId: number) => (await cluster.node(nodeId).controller.getMetrics()).term;

test("KCL4: the grace for elections grows with the peers, up to a limit, and shrinks again", () => {
  let emit;
  const clientLoad = new ClientLoad({ connectedPeers: ["a"], onPeerEvent: (listener) => (emit = listener) });
  const graceAfter = (count: number, kind: string) => {
    for (let done = 0; done < count; done += 1) emit({ kind, peerId: "b" });
    return clientLoad.electionGraceMs;
  };
  const graces = [graceAfter(255, "connected"), graceAfter(5_000, "connected"), graceAfter(5_000, "connected")];
  expect([...graces, graceAfter(10_000, "disconnected")]).toEqual([0, 2_000, 3_000, 0]);
});

test.each([
  { graceMs: 0, silenceMs: 2_400, isReplaced: true },
  { graceMs: 2_000, silenceMs: 2_400, isReplaced: false },
  { graceMs: 2_000, silenceMs: 5_000, isReplaced: true },
])("KCL4: with a grace of $graceMs ms, a leader is silent for $silenceMs ms", async (run) => {
  vi.spyOn(ClientLoad.prototype, "electionGraceMs", "get").mockReturnValue(run.graceMs);
  const [leader, ...followers] = await form();
  const term = await termOf(leader);
  for (const follower of followers) cluster.network.partition(peerOf(leader), peerOf(follower), STALL);
  await cluster.pass(run.silenceMs);
  cluster.network.healAll();
  await cluster.pass(3_000);
  expect((await termOf(leader)) > term).toBe(run.isReplaced);
});

test("KCL4: a follower without clients cannot replace a silent leader that the other one still waits for", async () => {
  const grace = vi.spyOn(ClientLoad.prototype, "electionGraceMs", "get").mockReturnValue(2_000);
  const [leader, restarted, other] = await form();
  // A node reads its grace at its first tick.
  await cluster.pass(200);
  const clientLoads = new Set(grace.mock.contexts);
  expect(clientLoads.size).toBe(3);
  grace.mockImplementation(function () {
    return clientLoads.has(this) ? 2_000 : 0;
  });
  await cluster.restartNode(restarted);
  await cluster.pass(3_000);
  const term = await termOf(leader);
  for (const follower of [restarted, other]) cluster.network.partition(peerOf(leader), peerOf(follower), STALL);
  await cluster.pass(2_400);
  cluster.network.healAll();
  await cluster.pass(3_000);
  expect(await termOf(leader)).toBe(term);
});

test("CC4: one of many clients watches at the node that it reached first, not at the leader", async () => {
  const [leader, follower] = await form();
  await fill(follower);
  const ticket = cluster.ticket({ addresses: cluster.node(follower).addresses });
  const { client, transport } = await cluster.connectWithTransport(ticket);
  await client.store.write(SET);
  const openStream = vi.spyOn(transport, "openStream");
  await client.store.watch({ filter: { kind: "key", key: "k" } });
  expect(transport.connectedPeers).toContain(peerOf(leader));
  expect(openStream.mock.calls.map(([peerId]) => peerId)).toEqual([peerOf(follower)]);
});

/** A client that knows that it is one of many, and a spy on its requests. */
async function joinManyClients() {
  const [leader] = await form();
  await fill(leader);
  const { client, transport } = await cluster.connectWithTransport(cluster.ticket());
  await client.store.write(SET);
  await cluster.pass(15_000);
  return { leader, client, transport, request: vi.spyOn(transport, "request") };
}

test("CC5: one of many clients sends no request again that the leader takes two seconds to respond to", async () => {
  const { leader, client, transport, request } = await joinManyClients();
  cluster.network.partition(transport.localPeerId, peerOf(leader), STALL);
  const written = client.store.write(SET);
  await cluster.pass(2_000);
  cluster.network.healAll();
  await written;
  expect(request).toHaveBeenCalledTimes(1);
});

test("CC5: after a lost connection, one of many clients waits for the response with all the time that is left", async () => {
  const { client, request } = await joinManyClients();
  request.mockRejectedValueOnce(new AspenError("unavailable", "the connection was lost"));
  await client.store.write(SET, { deadlineMs: 7_000 });
  const timeoutsMs = request.mock.calls.map(([, , , { deadlineMs }]) => deadlineMs);
  expect(timeoutsMs[0]).toBe(3_500);
  expect(timeoutsMs.at(-1)).toBeGreaterThan(4_500);
});

test("a large change reaches many watches in several turns, each watch once and before the next change", async () => {
  const [leader] = await form();
  const clients = await Promise.all(Array.from({ length: 48 }, () => cluster.connectTo(leader)));
  const watches = await Promise.all(clients.map(({ store }) => store.watch({ filter: { kind: "key", key: "k" } })));
  await cluster.pass(100);
  const hasRoom = vi.spyOn(WriteScheduler.prototype, "hasRoom", "get");
  const { store } = cluster.node(leader);
  const startMs = cluster.clock.nowMs();
  const written = [await store.write({ ...SET, value: new Uint8Array(1_000_000) }), await store.write(SET)];
  for (const watch of watches) {
    const batches = watch[Symbol.asyncIterator]();
    for (const { revision } of written) expect((await batches.next()).value.revision).toBe(revision);
  }
  expect(hasRoom).toHaveReturnedWith(false);
  // A client whose stream is silent would get the changes too, seconds later on a new stream.
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(1_000);
});
