import { PROTOCOL_IDS, protocolLimits } from "@aspenjs/protocol";
import { encodeAdmissionRequest } from "@aspenjs/protocol/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const CALL = { deadlineMs: 10_000 };
let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
  const logger = {
    child: () => logger,
    log: (level, message, fields) => cluster.lines.push({ level, message, fields }),
  };
  const createTransport = cluster.network.createTransport.bind(cluster.network);
  cluster.network.createTransport = (peerId, options) => createTransport(peerId, { ...options, logger });
});

afterEach(() => cluster.close());

const warnings = () => cluster.lines.filter(({ level }) => level === "warn" || level === "error");

test("a member that has missed the arrival of others, and a restart of all, log no warning", async () => {
  await cluster.form(1, 2, 3);
  await cluster.node(3).stop();
  for (const nodeId of [4, 5]) await (await cluster.startNode(nodeId)).join(cluster.node(1).addresses);
  await cluster.node(1).controller.changeMembership([1, 2, 3, 4, 5]);
  await cluster.pass(2_000);
  await cluster.node(1).controller.transferLeadership(4);
  await cluster.startNode(3, { keepsDisks: true });
  await cluster.pass(5_000);
  await Promise.all([...cluster.nodes.values()].map((node) => node.stop()));
  for (const nodeId of [5, 4, 3, 2, 1]) await cluster.startNode(nodeId, { keepsDisks: true });
  await cluster.pass(5_000);
  expect(warnings()).toEqual([]);
});

test("the rejected call of a peer is a warning once its proof of the secret has failed", async () => {
  await cluster.form(1);
  const peer = cluster.network.createTransport("other", { gate: { mayConnect: () => true, mayUse: () => true } });
  await peer.start();
  const peerId = await peer.connect(cluster.node(1).addresses[0], CALL);
  const call = () => expect(peer.request(peerId, PROTOCOL_IDS.cluster, Uint8Array.of(0), CALL)).rejects.toThrow();
  const admit = (request) => peer.request(peerId, PROTOCOL_IDS.admission, encodeAdmissionRequest(request), CALL);
  await admit({ kind: "challenge", nonce: new Uint8Array(protocolLimits.nonceBytes) });
  await call();
  await expect(admit({ kind: "decline" })).rejects.toMatchObject({ code: "unauthorized" });
  await call();
  const messages = warnings().map(({ message }) => message);
  expect(messages).toEqual(["a peer with another cluster secret was refused", "refused"]);
  await peer.stop();
});
