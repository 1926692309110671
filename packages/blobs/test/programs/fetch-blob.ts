/** Usage: fetch-blob DIRECTORY HASH PEER_ID ADDRESS. Fetches a blob and prints its progress, until it is killed. */
import { writeSync } from "node:fs";
import { flushCompileCache } from "node:module";
import { createSystemClock } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { openBlobStore } from "../../src/fs/open-blob-store.ts";
import { BlobExchange } from "../../src/transfer/blob-exchange.ts";

const [directory = "", hash = "", peerId = "", address = ""] = process.argv.slice(2);
const gate = { mayConnect: () => true, mayUse: () => true };

// Node writes its cache of compiled modules when a process ends, which a killed process never does.
flushCompileCache();

const store = await openBlobStore({ directory });
const transport = await createLibp2pTransport({ listen: [], gate });
const exchange = new BlobExchange({ store, transport, clock: createSystemClock() });
await transport.start();
await exchange.fetch(hash, {
  providers: [{ peerId, addresses: [address] }],
  onProgress: ({ presentBytes }) => void writeSync(1, `${presentBytes}\n`),
});
writeSync(1, "done\n");
await transport.stop();
await store.close();
