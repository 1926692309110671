import { BlobExchange } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { DocumentSync, SharedDocument } from "@aspenjs/docs-crdt";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import type { MemoryCluster } from "./memory-cluster.ts";

export type OutsidePeer = Awaited<ReturnType<typeof startOutsidePeer>>;

/** An application with a copy of a document, which belongs to no cluster. Without a ticket it creates the document. */
export async function startOutsidePeer(
  cluster: MemoryCluster,
  name: string,
  ticket?: string,
  rows = new MemoryStore(),
) {
  const { clock } = cluster;
  const transport = cluster.network.createTransport(name, { gate: { mayConnect: () => true, mayUse: () => true } });
  const store = createMemoryBlobStore({ clock });
  const exchange = new BlobExchange({ store, transport, clock });
  const sync = new DocumentSync({ transport, clock, exchange, random: cluster.random.child(name) });
  const wallMs = () => clock.wallMs();
  const document = new SharedDocument(rows, { values: store, wallMs, ...(ticket === undefined ? {} : { ticket }) });
  await transport.start();
  sync.add(document);
  return {
    document,
    store,
    exchange,
    transport,
    /** Connects to the node, and makes the two copies equal. */
    syncWith: async (nodeId: number) => {
      const peerId = await transport.connect(cluster.node(nodeId).addresses[0] ?? "", { deadlineMs: 5_000 });
      await sync.synchronize(document, peerId);
    },
    share: (expiresAtMs?: number) =>
      document.createTicket({
        grants: [{ access: "write", ...(expiresAtMs === undefined ? {} : { expiresAtMs }) }],
        peers: [{ peerId: name, addresses: transport.addresses }],
      }),
  };
}
