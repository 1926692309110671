/** The settings `libp2p-mdns` and `document-gossip`, in clusters of processes. */
import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { AnnouncementBook } from "@aspenjs/discovery";
import { DhtDiscovery } from "@aspenjs/discovery/libp2p";
import { DocumentSync } from "@aspenjs/docs-crdt";
import { PrivateDocumentGossip } from "@aspenjs/docs-crdt/gossipsub";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import type { PeerId } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { expect, onTestFinished, test } from "vitest";
import { eventually, timeUntil } from "../src/bounded-wait.ts";
import { EVERYWHERE, NamespacedCluster } from "../src/namespaced-cluster.ts";
import { namespaceProblem } from "../src/network-namespaces.ts";
import { ProcessCluster, type NodeProcess } from "../src/process-cluster.ts";
import { freePort } from "../../../support/helpers/free-ports.ts";

/** A limit for what hangs. */
const WAIT_MS = 150_000;
const DEADLINE = { deadlineMs: WAIT_MS };
const ports = { clock: createSystemClock(), random: createSystemRandom(), logger: SILENT_LOGGER };

const problem = namespaceProblem();
if (problem !== undefined) console.log(`libp2p-mdns skipped: ${problem}`);

async function expectCleanStop(node: NodeProcess, startLine: string): Promise<void> {
  await node.stop();
  expect(node.log).toContain(startLine);
  expect(node.log).toContain('"msg":"node stopped"');
}

test.skipIf(problem !== undefined)("libp2p-mdns: hosts that know only the secret found a cluster", async () => {
  const voters = [1, 2];
  const hosts = await NamespacedCluster.create(voters);
  onTestFinished(() => hosts.close());
  const flags = ["--libp2p-mdns", "--founding-nodes", "2"];
  for (const nodeId of voters) {
    // `@libp2p/mdns` leaves the choice of the interface to the routes.
    const [program = "", ...words] = hosts.network.wrapper(nodeId);
    execFileSync(program, [...words, "ip", "route", "add", "224.0.0.0/4", "dev", "eth0"]);
  }
  const nodes = await Promise.all(voters.map((nodeId) => hosts.start(nodeId, { flags, listen: EVERYWHERE })));
  await hosts.formed(await hosts.connect(1, WAIT_MS), { voters }, WAIT_MS);
  for (const node of nodes) await expectCleanStop(node, "using the multicast DNS of libp2p");
});

/** A replica of a document on a node of the cluster's DHT. It has no other connection, so only gossip reaches it. */
async function startReplica(
  { clusterId, secret }: ProcessCluster,
  options: { readonly privateKey: Uint8Array; readonly entrance: string; readonly ticket: string },
  mayTakePart: (peerId: PeerId) => boolean,
) {
  const gossip = new PrivateDocumentGossip(mayTakePart);
  const dht = new DhtDiscovery({
    ...ports,
    clusterId,
    privateKey: options.privateKey,
    networkKey: secret.hashTableKey(),
    listen: [],
    entrances: [options.entrance],
    book: new AnnouncementBook({ ...ports, clusterId }),
    services: { documents: gossip.service },
  });
  onTestFinished(() => dht.stop());
  await dht.start(() => {});
  const gate = { mayConnect: () => true, mayUse: () => true };
  const sync = new DocumentSync({ ...ports, transport: createMemoryNetwork(ports).createTransport("copy", { gate }) });
  onTestFinished(() => sync.close());
  const replica = createMemoryDocument({ ticket: options.ticket });
  sync.add(replica, { gossip });
  await eventually(WAIT_MS, "a node takes part in the gossip", () => gossip.peersOf(replica.id).length > 0);
  return replica;
}

test("DY7, document-gossip: members exchange changes by gossip, and other nodes of the DHT do not", async () => {
  const cluster = await ProcessCluster.create();
  onTestFinished(() => cluster.close());
  const entrance = `/ip4/127.0.0.1/tcp/${await freePort()}`;
  const [gossiping, plain, replaced] = await Promise.all([
    cluster.startNode(1, ["--dht", entrance, "--document-gossip"]),
    cluster.startNode(2),
    cluster.startNode(3),
  ]);
  const client = await cluster.connect({ endpoint: gossiping.address, ...DEADLINE });
  await client.cluster.init([gossiping.record, plain.record, replaced.record]);
  await client.documents.create("notes", DEADLINE);
  const notes = client.documents.open("notes");
  const ofMember = await notes.createTicket();
  const ofOutsider = await notes.createTicket();
  // A node takes part in the gossip of a document while that is in use. This waits for the first change.
  const firstChange = notes.changes(DEADLINE).next();

  // The test takes the place of one member. The outsider has all that it has, except for its identity.
  await replaced.stop();
  const identity = await readFile(join(replaced.options.dataDirectory, "identity.json"), "utf8");
  const privateKey = Buffer.from((JSON.parse(identity) as { privateKey: string }).privateKey, "base64");
  const isNode = (peerId: PeerId): boolean => peerId === gossiping.record.peerId;
  const outsider = await startReplica(cluster, { ...(await generateIdentity()), entrance, ticket: ofOutsider }, isNode);
  const member = await startReplica(cluster, { privateKey, entrance, ticket: ofMember }, isNode);

  // A change that is made while two peers are still connecting may be lost.
  await timeUntil(WAIT_MS, "changes arrive in both directions", async () => {
    await Promise.all([outsider.put("outsider", "1"), member.put("member", "1"), notes.put("node", "1")]);
    return member.get("node") !== undefined && (await notes.get("member")) !== undefined;
  });
  await firstChange;
  // A member without the setting gets them by comparing replicas.
  const { documents } = await cluster.connect({ endpoint: plain.address, ...DEADLINE });
  const isCompared = async () => (await documents.open("notes").get("member")) !== undefined;
  await timeUntil(WAIT_MS, "the other member has the change", isCompared);
  expect(await notes.get("outsider")).toBeUndefined();
  expect(outsider.list().map(({ key }) => key)).toEqual(["outsider"]);
  await expectCleanStop(gossiping, "using gossip for changes of documents");
});
