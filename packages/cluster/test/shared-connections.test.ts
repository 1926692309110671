/** Callers that reach a node in the same way must not change what the others may do or are sent. */
import { connectClient, text, withCodec } from "@aspenjs/client";
import type { LargeValueStore } from "@aspenjs/kv";
import type { PeerId } from "@aspenjs/ports";
import { clientTicketBytes, encodeClientCall, PROTOCOL_IDS, type ClientRequest } from "@aspenjs/protocol";
import { assert } from "@aspenjs/runtime/internal";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { limits } from "../src/limits.ts";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { MemoryCluster } from "./memory-cluster.ts";

const CALL = { deadlineMs: 10_000 };
const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
const LARGE = "x".repeat(1_100_000);
const SUM = {
  kind: "transaction",
  compares: [],
  success: [{ kind: "add", key: "n", amount: 1 }],
  failure: [],
} as const;
const GET_LARGE = { kind: "get", key: "large", consistency: "linearizable" } as const;
const localClients: ReturnType<AspenNode["createClient"]>[] = [];
let cluster: MemoryCluster;
let nodes: { readonly leader: AspenNode; readonly follower: AspenNode };

async function form(nodeIds: readonly number[]): Promise<void> {
  cluster = new MemoryCluster();
  await cluster.form(...nodeIds);
  await cluster.node(1).store.write(SUM);
  const { leader = 0 } = await cluster.node(1).controller.currentState();
  nodes = {
    leader: cluster.node(leader),
    follower: cluster.node(nodeIds.find((nodeId) => nodeId !== leader) ?? leader),
  };
}

afterEach(async () => {
  await Promise.all(localClients.splice(0).map((client) => client.close()));
  await cluster.close();
});

const putLarge = (store: LargeValueStore) => withCodec(store, text()).put({ key: "large", value: LARGE });
const first = async <Item>(items: AsyncIterable<Item>) => (await items[Symbol.asyncIterator]().next()).value as Item;

function localClient(node: AspenNode) {
  const client = node.createClient();
  localClients.push(client);
  return client;
}

/** A caller on the node's machine that has sent its hello to `target`, and not its features. */
async function halfConnect(node: AspenNode, target = node) {
  const route = await node.localRoute(target === node ? undefined : target.addresses[0]);
  const send = async (request: ClientRequest) => {
    const body = encodeClientCall({ ...CALL, request });
    const incoming = { peerId: route.callerId, body, signal: new AbortController().signal };
    return route.handlers.get(PROTOCOL_IDS.client)?.onRequest?.(incoming);
  };
  const ticket = clientTicketBytes(route.ticket());
  assert(ticket.kind === "bytes", "a node issues valid tickets");
  await send({ kind: "hello", ticket: ticket.bytes });
  return { route, send };
}

async function startTransport(peerId: PeerId) {
  const transport = cluster.network.createTransport(peerId, { gate: OPEN_GATE });
  await transport.start();
  const nodePeerId = await transport.connect(nodes.leader.addresses[0] ?? "", CALL);
  const send = (request: ClientRequest) =>
    transport.request(nodePeerId, PROTOCOL_IDS.client, encodeClientCall({ ...CALL, request }), CALL);
  return { transport, send };
}

describe.each(["lone node", "leader", "follower"] as const)("the application of a %s", (place) => {
  const role = place === "follower" ? place : "leader";
  beforeEach(() => form(place === "lone node" ? [1] : [1, 2, 3]));

  test("KV3, KLC1: keeps its log records, large values and watches when another caller stops after its hello", async () => {
    const { store, log } = localClient(nodes[role]);
    await putLarge(store);
    const watch = await store.watch({ filter: { kind: "key", key: "large" } });
    const subscription = await log.subscribe({ keyPrefixes: ["n", "large"] });
    await halfConnect(nodes[role]);
    await halfConnect(nodes[role], nodes.leader);
    await store.write(SUM);
    await putLarge(store);
    expect((await first(subscription)).records[0]).toMatchObject({ action: SUM });
    expect((await first(watch)).changes).toHaveLength(1);
  });

  test("KLC1: transfers large values while another caller holds all transfers that one client may have", async () => {
    await putLarge(nodes[role].store);
    const stalled = Promise.withResolvers<void>();
    async function* content() {
      yield new Uint8Array(1_100_000);
      await stalled.promise;
    }
    const other = localClient(nodes[role]);
    const uploads = Array.from({ length: limits.valueStreamsPerClientMax }, () => other.blobs.add(content()));
    await cluster.pass(200);
    await putLarge(nodes[role].store);
    stalled.resolve();
    await Promise.all(uploads);
  });

  test("KV1: transfers large values after another caller has replaced the secret", async () => {
    const { store } = nodes[role];
    await putLarge(store);
    await cluster.rotateSecret(await cluster.connect());
    await cluster.pass(2_000);
    await putLarge(store);
  });
});

test("KLC1: a local caller inherits no features, and leaves no ticket behind", async () => {
  await form([1]);
  await putLarge(nodes.leader.store);
  const { route, send } = await halfConnect(nodes.leader);
  await putLarge(localClient(nodes.leader).store);
  await expect(send(GET_LARGE)).rejects.toMatchObject({ details: { reason: "tooOld" } });
  route.close();
  await expect(send(GET_LARGE)).rejects.toMatchObject({ code: "unauthorized" });
});

test("KV3: features outlast another hello, and reach neither the same ticket nor the next connection", async () => {
  await form([1]);
  const hello = { kind: "hello", ticket: cluster.ticketBytes() } as const;
  const { transport, send } = await startTransport("same key");
  const { clock, random } = cluster;
  const client = await connectClient({ ticket: cluster.ticket(), transport, clock, random, ownsTransport: true });
  await putLarge(client.store);
  await send(hello);
  await send({ kind: "exchangeFeatures", features: [] });
  await send(GET_LARGE);
  for (const peerId of ["another key", "same key"]) {
    const next = await startTransport(peerId);
    await expect(next.send(GET_LARGE)).rejects.toMatchObject({ code: "unauthorized" });
    await next.send(hello);
    await expect(next.send(GET_LARGE)).rejects.toMatchObject({ details: { reason: "tooOld" } });
    await Promise.all([next.transport.stop(), client.close()]);
  }
});
