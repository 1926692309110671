import type { NodeObservation } from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { decodeClusterMessage, encodeClusterMessageAnswer } from "@aspenjs/protocol/internal";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { limits } from "../../limits.ts";
import { AddressProber } from "./address-prober.ts";
import { DRIFT_BOUNDS_DEFAULT } from "./clock-estimate.ts";
import { NodeObserver } from "./node-observer.ts";

const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
const NODE_IDS = [1, 2, 3];
const SOME_TIME_MS = 10 * limits.observationPeriodMs;

function createCluster(clock: VirtualClock) {
  const random = new SeededRandom(1);
  const network = createMemoryNetwork({ clock, random });
  const records: NodeRecord[] = NODE_IDS.map((nodeId) => {
    return { nodeId, peerId: `peer-${nodeId}`, addresses: [network.addressOf(`peer-${nodeId}`)] };
  });
  /** By how much the wall clock of each node is ahead. */
  const aheadMs = new Map<number, number>();
  const lines: string[] = [];
  const logger = {
    log: (level: string, message: string) => void lines.push(`${level} ${message}`),
    child: () => logger,
  };
  const transports = records.map(({ nodeId, peerId }) => {
    const transport = network.createTransport(peerId, { gate: OPEN_GATE });
    const prober = new AddressProber(transport);
    transport.handle(PROTOCOL_IDS.cluster, {
      onRequest: async ({ peerId, body }) => {
        const message = decodeClusterMessage(body);
        if (message.kind === "tryAddresses") {
          return encodeClusterMessageAnswer("tryAddresses", await prober.probe(peerId, message.addresses));
        }
        if (message.kind === "getHostName") return encodeClusterMessageAnswer("getHostName", `host-${nodeId}`);
        const nowMs = clock.wallMs() + (aheadMs.get(nodeId) ?? 0);
        return encodeClusterMessageAnswer("compareClocks", { receivedAtMs: nowMs, answeredAtMs: nowMs });
      },
    });
    return transport;
  });
  const [transport] = transports;
  if (transport === undefined) throw new Error("there is a first node");
  const ownClock: Clock = { ...clock, wallMs: () => clock.wallMs() + (aheadMs.get(1) ?? 0) };
  const observer = new NodeObserver({
    nodeId: 1,
    transport,
    members: () => records,
    clock: ownClock,
    logger,
    driftBounds: DRIFT_BOUNDS_DEFAULT,
    diskAvailableBytes: async () => 7,
  });
  return { network, records, aheadMs, lines, transports, observer };
}

let clock: VirtualClock;
let cluster: ReturnType<typeof createCluster>;

beforeEach(async () => {
  clock = createVirtualClock();
  cluster = createCluster(clock);
  await Promise.all(cluster.transports.map((transport) => clock.settle(transport.start())));
  cluster.observer.start();
});

afterEach(async () => {
  cluster.observer.stop();
  await clock.settle(Promise.all(cluster.transports.map((transport) => transport.stop())));
});

async function observedAfter(ms: number): Promise<NodeObservation> {
  await clock.advance(ms);
  return cluster.observer.observe();
}

describe("a node observes that", () => {
  test("the others respond, their clocks agree with its own, and the disk has space", async () => {
    cluster.network.setDelay({ kind: "fixed", ms: 20 });
    const { nodeId, diskAvailableBytes, peers } = await observedAfter(SOME_TIME_MS);
    expect([nodeId, diskAvailableBytes, peers.map((peer) => peer.nodeId)]).toEqual([1, 7, [2, 3]]);
    for (const { contact, clock: beside } of peers) {
      expect(contact).toBe("answering");
      expect(beside?.standing).toBe("steady");
      expect(beside?.roundTripMs).toBeGreaterThanOrEqual(40);
      expect(Math.abs(beside?.offsetMs ?? Infinity)).toBeLessThan(2);
    }
    expect(cluster.lines).toEqual([]);
  });

  test("clocks differ, and logs it once; and later that they agree again", async () => {
    cluster.aheadMs.set(2, 200).set(3, -5_000);
    const { peers } = await observedAfter(SOME_TIME_MS);
    expect(peers.map((peer) => peer.clock?.standing)).toEqual(["drifting", "alarming"]);
    expect(peers.map((peer) => Math.round((peer.clock?.offsetMs ?? 0) / 100))).toEqual([2, -50]);
    expect(cluster.lines.sort()).toEqual(["error wall clocks: alarming", "warn wall clocks: drifting"]);
    cluster.aheadMs.clear();
    const later = await observedAfter(5 * SOME_TIME_MS);
    expect(later.peers.map((peer) => peer.clock?.standing)).toEqual(["steady", "steady"]);
  });

  test("a peer that hangs is silent although it is connected, and responds again later (KO2)", async () => {
    await clock.advance(SOME_TIME_MS);
    cluster.network.partition("peer-1", "peer-3", { how: "stall", direction: "both" });
    const contacts = async (ms: number) => (await observedAfter(ms)).peers.map(({ contact }) => contact);
    expect(await contacts(limits.observationPeriodMs + limits.observationStepMs)).toEqual(["answering", "silent"]);
    expect(await contacts(60_000)).toEqual(["answering", "silent"]);
    cluster.network.healAll();
    expect(await contacts(60_000)).toEqual(["answering", "answering"]);
  });

  test("its own addresses can be reached, by asking the others in turn", async () => {
    const [own] = cluster.transports;
    const address = own?.addresses[0] ?? "";
    const first = (await observedAfter(SOME_TIME_MS)).reach;
    expect(first).toMatchObject({ nodeId: 2, addresses: [{ address, contact: "answering" }] });
    const second = (await observedAfter(limits.reachPeriodMs)).reach;
    expect(second).toMatchObject({ nodeId: 3, addresses: [{ address, contact: "answering" }] });
  });

  test("a peer whose connection has just ended may not respond", async () => {
    await clock.advance(SOME_TIME_MS);
    await clock.settle(cluster.network.crash("peer-2"));
    expect((await cluster.observer.observe()).peers.map(({ contact }) => contact)).toEqual(["unknown", "answering"]);
  });

  test("the others have host names, and keeps the name of one that is down", async () => {
    await clock.advance(SOME_TIME_MS);
    await clock.settle(cluster.network.crash("peer-2"));
    await clock.advance(2 * limits.reachPeriodMs);
    expect(cluster.observer.peerHosts).toEqual([2, 3].map((nodeId) => ({ nodeId, hostName: `host-${nodeId}` })));
  });

  test("a node is no longer a member", async () => {
    await clock.advance(SOME_TIME_MS);
    cluster.records.pop();
    expect((await observedAfter(SOME_TIME_MS)).peers.map(({ nodeId }) => nodeId)).toEqual([2]);
  });
});

test("an observer that was stopped contacts no peer", async () => {
  cluster.observer.stop();
  const before = clock.pendingTimers;
  await clock.advance(SOME_TIME_MS);
  expect(clock.pendingTimers).toBeLessThanOrEqual(before);
  expect((await cluster.observer.observe()).peers).toEqual([]);
});
