/** Twelve real nodes on one machine, of which eleven know the address of the first. */
import type { NodeId } from "@aspenjs/ports";
import { afterEach, expect, test } from "vitest";
import { eventually, timeUntil } from "../src/bounded-wait.ts";
import { ProcessCluster } from "../src/process-cluster.ts";
import { openTcpConnections } from "../src/tcp-connections.ts";

const NODES: readonly NodeId[] = Array.from({ length: 12 }, (_, position) => position + 1);
const FOUNDERS = NODES.slice(0, 3);
const PAIRS = (NODES.length * (NODES.length - 1)) / 2;
/** Starting more of them at once is no faster on a few cores. */
const STARTING_MAX = 3;
const PATIENCE_MS = 90_000;
const MIB = 1_048_576;

let cluster: ProcessCluster | undefined;

afterEach(async () => {
  await cluster?.close();
});

/** One session for each pair; it is listed once, at the side that listens. */
async function sessionsOf(made: ProcessCluster): Promise<number> {
  const ports = new Set(NODES.map((nodeId) => Number(/\/tcp\/(\d+)/.exec(made.node(nodeId).address)?.[1])));
  return (await openTcpConnections()).filter(({ localPort }) => ports.has(localPort)).length;
}

test("all find each other, become one cluster, and each accepts a write that every other one reads", async () => {
  const made = await ProcessCluster.create();
  cluster = made;
  const first = await made.startNode(1, ["--founding-nodes", String(FOUNDERS.length)]);
  const knowing = ["--peers", first.address];
  await Promise.all(
    FOUNDERS.slice(1).map((nodeId) =>
      made.startNode(nodeId, [...knowing, "--founding-nodes", String(FOUNDERS.length)]),
    ),
  );
  const waiting = NODES.slice(FOUNDERS.length);
  const startWaiting = async (): Promise<void> => {
    for (let nodeId = waiting.shift(); nodeId !== undefined; nodeId = waiting.shift()) {
      await made.startNode(nodeId, knowing);
    }
  };
  await eventually(PATIENCE_MS, "there is a cluster", () => first.log.includes("founded the cluster"));
  await Promise.all(Array.from({ length: STARTING_MAX }, startWaiting));
  const metMs = await timeUntil(PATIENCE_MS, "everybody is connected to everybody", async () => {
    return (await sessionsOf(made)) === PAIRS;
  });

  // Each client knows one node, and learns of the leader from it.
  const clients = await Promise.all(
    NODES.map((nodeId) => made.connect({ ticket: made.ticket([made.node(nodeId).address]), deadlineMs: PATIENCE_MS })),
  );
  const keys = NODES.map((nodeId) => `by-${nodeId}`);
  await Promise.all(
    clients.map((client, position) =>
      client.store.write({ kind: "set", key: keys[position] ?? "", value: new Uint8Array() }),
    ),
  );
  for (const client of clients) {
    const { membership } = await client.cluster.currentState();
    expect([membership.voters, membership.learners]).toEqual([FOUNDERS, NODES.slice(FOUNDERS.length)]);
    const { entries } = await client.store.scan({ range: { kind: "prefix", prefix: "by-" } });
    expect(entries.map(({ key }) => key)).toEqual(keys.toSorted());
  }
  const sum = (numbers: readonly number[]): number => Math.round(numbers.reduce((total, each) => total + each, 0));
  const ownMib = sum(await Promise.all(NODES.map((nodeId) => made.node(nodeId).anonymousBytes()))) / MIB;
  const cpuMs = sum(await Promise.all(NODES.map((nodeId) => made.node(nodeId).cpuMicros()))) / 1_000;
  console.log(
    `twelve nodes: all connected ${metMs} ms after the last start; ` +
      `${Math.round(ownMib)} MiB of their own and ${Math.round(cpuMs)} ms of CPU time in all`,
  );
}, 300_000);
