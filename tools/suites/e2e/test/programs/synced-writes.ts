// Writes five values and a large one, waits for `whenSynced`, and closes at once. The peer runs an earlier release, in a
// process of its own, which is then killed. Prints the lengths of the values in the peer's files.
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type * as Blobs from "@aspenjs/blobs";
import type * as BlobFiles from "@aspenjs/blobs/fs";
import type * as Documents from "@aspenjs/docs-crdt";
import type * as Sqlite from "@aspenjs/docs-crdt/sqlite";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import type * as Libp2p from "@aspenjs/transport/libp2p";

const [earlierPackages = "", root = "", role = "writer"] = process.argv.slice(2);
const VALUES = ["1", "22", "333", "4444", "55555", "x".repeat(3_000_000)];

async function openReplica(packages: string, name: string, ticket?: string) {
  const { openBlobStore } = (await import(join(packages, "blobs/src/fs/index.ts"))) as typeof BlobFiles;
  const { openDocument } = (await import(join(packages, "docs-crdt/src/sqlite/index.ts"))) as typeof Sqlite;
  const values = await openBlobStore({ directory: join(root, name) });
  const path = join(root, `${name}.sqlite`);
  return { values, document: await openDocument({ path, values, ...(ticket !== undefined && { ticket }) }) };
}

async function startPeer(packages: string, name: string, ticket?: string) {
  const { BlobExchange } = (await import(join(packages, "blobs/src/index.ts"))) as typeof Blobs;
  const { DocumentSync } = (await import(join(packages, "docs-crdt/src/index.ts"))) as typeof Documents;
  const { createLibp2pTransport } = (await import(join(packages, "transport/src/libp2p/index.ts"))) as typeof Libp2p;
  const { values, document } = await openReplica(packages, name, ticket);
  const gate = { mayConnect: () => true, mayUse: () => true };
  const transport = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
  const clock = createSystemClock();
  const exchange = new BlobExchange({ store: values, transport, clock });
  const sync = new DocumentSync({ transport, clock, random: createSystemRandom(), exchange });
  sync.add(document);
  await transport.start();
  transport.setDesiredPeers(document.peers);
  return { values, document, transport, sync };
}

if (role === "peer") {
  process.on("disconnect", () => process.exit(1));
  const { document, transport } = await startPeer(earlierPackages, "peer");
  process.send?.(document.createTicket({ peers: [{ peerId: transport.localPeerId, addresses: transport.addresses }] }));
} else {
  const peer = fork(import.meta.filename, [earlierPackages, root, "peer"]);
  const [ticket] = (await once(peer, "message")) as [string];
  const writer = await startPeer(join(import.meta.dirname, "../../../../../packages"), "writer", ticket);
  await writer.sync.whenSynced(writer.document);
  for (const [key, value] of VALUES.entries()) await writer.document.put(`${key}`, value);
  await writer.sync.whenSynced(writer.document);
  peer.kill("SIGKILL");
  await once(peer, "exit");
  writer.sync.close();
  await writer.transport.stop();
  const survivor = await openReplica(earlierPackages, "peer");
  const stored = await Promise.all(VALUES.map((_, key) => survivor.document.read(`${key}`)));
  console.log(JSON.stringify(stored.map((value) => value?.byteLength)));
  for (const { document, values } of [writer, survivor]) await Promise.all([document.close(), values.close()]);
}
