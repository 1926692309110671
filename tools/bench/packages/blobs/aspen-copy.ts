import type { Transport } from "@aspenjs/ports";
import { createSystemClock } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { openBlobStore } from "../../../../packages/blobs/src/fs/open-blob-store.ts";
import { addFile } from "../../../../packages/blobs/src/fs/paths.ts";
import { BlobExchange } from "../../../../packages/blobs/src/transfer/blob-exchange.ts";

const HEARTBEAT = "/bench/heartbeat/1";
const HEARTBEAT_MS = 50;
const gate = { mayConnect: () => true, mayUse: () => true };

async function createNode(directory: string) {
  const store = await openBlobStore({ directory });
  const transport = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
  const exchange = new BlobExchange({ store, transport, clock: createSystemClock() });
  transport.handle(HEARTBEAT, { onRequest: ({ body }) => Promise.resolve(body) });
  await transport.start();
  return { store, transport, exchange };
}

export async function serve(directory: string, file: string): Promise<string> {
  const { store, transport } = await createNode(directory);
  const { hash } = await addFile(store, file);
  return `${transport.localPeerId} ${transport.addresses[0] ?? ""} ${hash}`;
}

/** Returns a function that fetches the blob, and resolves to the latencies of small requests sent meanwhile. */
export async function fetch(directory: string, address: string): Promise<() => Promise<readonly number[]>> {
  const { exchange, transport } = await createNode(directory);
  const [peerId = "", peerAddress = "", hash = ""] = address.split(" ");
  return async () => {
    await transport.connect(peerAddress, { deadlineMs: 5_000 });
    const heartbeats = new Heartbeats(transport, peerId);
    await exchange.fetch(hash, { providers: [{ peerId, addresses: [peerAddress] }] });
    return heartbeats.stop();
  };
}

class Heartbeats {
  readonly #roundTripsMs: number[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(transport: Transport, peerId: string) {
    this.#timer = setInterval(() => {
      const startMs = performance.now();
      transport.request(peerId, HEARTBEAT, new Uint8Array(100), { deadlineMs: 60_000 }).then(
        () => this.#roundTripsMs.push(performance.now() - startMs),
        () => {},
      );
    }, HEARTBEAT_MS);
  }

  stop(): readonly number[] {
    clearInterval(this.#timer);
    return this.#roundTripsMs;
  }
}
