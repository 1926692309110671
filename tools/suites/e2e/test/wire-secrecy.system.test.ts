/**
 * Recorded traffic reveals nothing. Every connection to a member, by other members, clients and a joining node, goes
 * through a recording proxy; known keys, values and secrets are then searched in the recording.
 */
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import type { NodeId } from "@aspenjs/ports";
import { afterEach, expect, test } from "vitest";
import { eventually } from "../src/bounded-wait.ts";
import { encodingFound } from "../src/encoded-search.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";
import { RecordingProxy } from "../src/recording-proxy.ts";
import { openTcpConnections } from "../src/tcp-connections.ts";

const MEMBERS: readonly NodeId[] = [1, 2, 3];
const JOINING: NodeId = 4;
const PATIENCE_MS = 60_000;
const WRITES = 50;

let cluster: ProcessCluster | undefined;
const proxies = new Map<NodeId, RecordingProxy>();

afterEach(async () => {
  await cluster?.close();
  for (const proxy of proxies.values()) proxy.close();
});

/** The node announces only the address of its recorder. */
async function startBehindRecorder(made: ProcessCluster, nodeId: NodeId): Promise<void> {
  const proxy = await RecordingProxy.listen();
  proxies.set(nodeId, proxy);
  const node = new NodeProcess({
    nodeId,
    dataDirectory: `${made.directory}/${nodeId}`,
    secretFile: made.secretFile,
    listen: `/ip4/127.0.0.1/tcp/${proxy.portBehind}`,
    flags: ["--announce", `/ip4/127.0.0.1/tcp/${proxy.port}`],
  });
  made.nodes.set(nodeId, node);
  await node.start();
}

test("keys, values, tickets and the cluster secret never cross the wire in the clear", async () => {
  const made = await ProcessCluster.create();
  cluster = made;
  await Promise.all(MEMBERS.map((nodeId) => startBehindRecorder(made, nodeId)));
  const ports = [...proxies.values()].map(({ portBehind }) => portBehind);

  const clientTicket = made.ticket();
  const client = await made.connect({ ticket: clientTicket, deadlineMs: PATIENCE_MS });
  await client.cluster.init(
    MEMBERS.map((nodeId) => made.node(nodeId).record),
    { deadlineMs: PATIENCE_MS },
  );
  const key = `orchard/${randomBytes(12).toString("hex")}`;
  const value = randomBytes(32);
  for (let count = 0; count < WRITES; count += 1) await client.store.write({ kind: "set", key, value });
  for (const nodeId of MEMBERS) {
    const reader = await made.connect({ endpoint: made.node(nodeId).address, deadlineMs: PATIENCE_MS });
    expect((await reader.store.get({ key })).entry?.value).toEqual(Uint8Array.from(value));
  }

  const joinTicket = await client.joinTicket();
  const ticketFile = `${made.directory}/join.ticket`;
  await writeFile(ticketFile, joinTicket);
  const joining = new NodeProcess({
    nodeId: JOINING,
    dataDirectory: `${made.directory}/${JOINING}`,
    secretFile: undefined,
    flags: ["--join-ticket-file", ticketFile],
  });
  made.nodes.set(JOINING, joining);
  await joining.start();
  await eventually(PATIENCE_MS, "the fourth node has joined", () => joining.log.includes("joined the cluster"));

  const recorded = [...proxies.values()].flatMap((proxy) => proxy.recorded());
  const connections = (await openTcpConnections()).filter(({ localPort }) => ports.includes(localPort));
  expect(connections.length).toBeGreaterThan(MEMBERS.length);
  // The new node may still be dialling, and the kernel lists a connection before its proxy learns the port.
  const isTapped = (port: number) => [...proxies.values()].some(({ ownPorts }) => ownPorts.has(port));
  await expect.poll(() => connections.filter(({ remotePort }) => !isTapped(remotePort))).toEqual([]);
  // Every value reached the other nodes through the recorder, and text that is sent in the clear is found there.
  const recordedBytes = recorded.reduce((sum, { byteLength }) => sum + byteLength, 0);
  expect(recordedBytes).toBeGreaterThan(WRITES * value.byteLength * MEMBERS.length);
  expect(encodingFound(Buffer.from("session/1"), recorded)).toBe("as it is");

  const secrets: Readonly<Record<string, Uint8Array>> = {
    key: Buffer.from(key),
    value,
    "cluster secret": made.secret.bytes(),
    "cluster id": Buffer.from(made.clusterId),
    // The distinctive part of a ticket is its end.
    "client ticket": Buffer.from(clientTicket.slice(-24)),
    "join ticket": Buffer.from(joinTicket.slice(-24)),
    "name of our protocol": Buffer.from("/aspen/"),
  };
  const found = Object.entries(secrets).map(([name, secret]) => [name, encodingFound(secret, recorded)] as const);
  expect(Object.fromEntries(found)).toEqual(Object.fromEntries(Object.keys(secrets).map((name) => [name, undefined])));
  console.log(`wire: ${recorded.length} recorded directions with ${recordedBytes} bytes`);
}, 240_000);
