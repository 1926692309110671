import type { AspenClient } from "@aspenjs/client";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../test/memory-cluster.ts";
import { resolveNodeConfig } from "../foundation/node-config.ts";
import { limits } from "../limits.ts";
import { ConnectedClients, Places } from "./client-limits.ts";

const KEY = { filter: { kind: "key", key: "k" } } as const;
const SET = { kind: "set", key: "k", value: new Uint8Array(1) } as const;
let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
});

afterEach(() => cluster.close());

const ticket = (digit: number): string => cluster.ticket({ id: String(digit).repeat(32) });

/** The error of a call, which must come long before its deadline of ten virtual seconds. */
async function refusalOf(call: Promise<unknown>): Promise<unknown> {
  const startMs = cluster.clock.nowMs();
  const outcome = await call.catch((error: unknown) => error);
  expect(cluster.clock.nowMs() - startMs).toBeLessThan(500);
  return outcome;
}

function exhausted(text: string): object {
  return { code: "resource_exhausted", message: expect.stringContaining(text) as string };
}

async function leaderOf({ cluster: controller }: AspenClient): Promise<number> {
  return (await controller.currentState()).leader ?? 0;
}

test.each([0, 1.5, Number.NaN])("a limit of %d is rejected", (max) => {
  expect(() => resolveNodeConfig(1, { clientsMax: max })).toThrow("clientsMax");
  expect(() => resolveNodeConfig(1, { watchesMax: max })).toThrow("watchesMax");
});

describe("clients", () => {
  test("a client of a full node keeps its place when it shows another ticket", () => {
    const places = new Places("clients", 3, SILENT_LOGGER);
    const clients = new ConnectedClients(places, () => false);
    for (const peerId of ["a", "b"]) clients.add(peerId, "shared");
    clients.add("c", "expired");
    clients.add("c", "renewed");
    expect(() => clients.add("c", "shared")).toThrow("2 clients with one ticket");
    expect(places.count).toBe(3);
    clients.remove("c");
    expect(places.count).toBe(2);
  });

  test("KCL1, KCL2: one ticket leaves a place, a full node rejects at once, and a client that leaves makes room", async () => {
    await cluster.formWith({ config: { clientsMax: 3 } }, 1);
    const first = await cluster.connect(ticket(1));
    await cluster.connect(ticket(1));
    expect(await refusalOf(cluster.connect(ticket(1)))).toMatchObject(exhausted("2 clients with one ticket"));
    await cluster.connect(ticket(2));
    expect(await refusalOf(cluster.connect(ticket(3)))).toMatchObject({
      ...exhausted("at most 3 clients; raise its setting clients-max"),
      details: { max: 3, setting: "clients-max" },
    });
    await first.close();
    await cluster.eventually(() => cluster.connect(ticket(1)));
  });

  test("KCL3: the applications that run the members are served by full nodes", async () => {
    await cluster.formWith({ config: { clientsMax: 1 } }, 1, 2);
    for (const nodeId of [1, 2]) await cluster.connectTo(nodeId);
    for (const nodeId of [1, 2]) await cluster.node(nodeId).store.write(SET);
  });

  test("CE7: a write of a follower's client ends with the refusal of a full leader", async () => {
    await cluster.formWith({ config: { clientsMax: 1 } }, 1, 2, 3);
    await cluster.node(1).store.write(SET);
    const leader = (await cluster.node(1).controller.currentState()).leader ?? 0;
    const holder = await cluster.connectTo(leader);
    const { store } = await cluster.connect();
    expect(await refusalOf(store.write(SET))).toMatchObject(exhausted("clients-max"));
    expect(await refusalOf(store.watch(KEY))).toMatchObject(exhausted("clients-max"));
    await holder.close();
    await cluster.eventually(() => store.write(SET));
  });

  test("CC4: only a client that is one of many connects to the other members in advance", async () => {
    await cluster.form(1, 2, 3);
    await cluster.node(1).store.write(SET);
    const leader = await leaderOf(await cluster.connect());
    const ofLeader = cluster.ticket({ addresses: cluster.node(leader).addresses });
    const early = await cluster.connectWithTransport(ofLeader);
    await Promise.all(Array.from({ length: limits.fewClientsMax }, () => cluster.connectTo(leader)));
    const late = await cluster.connectWithTransport(ofLeader);
    const connectionCounts = () => [early, late].map(({ transport }) => transport.connectedPeers.length);
    await cluster.pass(31_000);
    expect(connectionCounts()).toEqual([1, 3]);
    await early.client.store.write(SET);
    await cluster.pass(13_000);
    expect(connectionCounts()).toEqual([3, 3]);
  });
});

describe("watches", () => {
  test("KCL1, KCL2, CW4: a watch beyond a limit fails alone, and a closed one makes room", async () => {
    await cluster.formWith({ config: { watchesMax: 3 } }, 1, 2, 3);
    await cluster.node(1).store.write(SET);
    const [one, other] = [await cluster.connect(ticket(1)), await cluster.connect(ticket(2))];
    const watches = [await one.store.watch(KEY), await one.store.watch(KEY)];
    expect(await refusalOf(one.store.watch(KEY))).toMatchObject(exhausted("2 watches with one ticket"));
    watches.push(await other.store.watch(KEY));
    expect(await refusalOf(other.store.watch(KEY))).toMatchObject(
      exhausted("3 watches; raise its setting watches-max"),
    );
    const { revision } = await one.store.write(SET);
    for (const watch of watches) expect((await watch[Symbol.asyncIterator]().next()).value).toMatchObject({ revision });
    await watches[0]?.close();
    await cluster.eventually(() => other.store.watch(KEY));
  });

  test("of a client that has left make room", async () => {
    await cluster.formWith({ config: { watchesMax: 1 } }, 1);
    const first = await cluster.connect();
    await first.store.watch(KEY);
    await first.close();
    const { store } = await cluster.connect();
    await cluster.eventually(() => store.watch(KEY));
  });
});
