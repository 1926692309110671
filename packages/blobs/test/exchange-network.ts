import type { TransportStream } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom, type VirtualClock } from "@aspenjs/runtime/deterministic";
import type { Endpoint } from "@aspenjs/transport";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/transport/memory";
import { createMemoryBlobStore } from "../src/memory/create-memory-blob-store.ts";
import type { BlobStore } from "../src/store/blob-store.ts";
import { BlobExchange } from "../src/transfer/blob-exchange.ts";
import { BlobServer } from "../src/transfer/blob-server.ts";
import type { BlobExchangeDeps } from "../src/transfer/exchange-options.ts";
import { BLOBS_PROTOCOL } from "../src/transfer/wire.ts";

export interface BlobPeer {
  readonly name: string;
  readonly store: BlobStore;
  readonly transport: Endpoint;
  readonly exchange: BlobExchange;
}

/** Changes what a provider sends, after a delay for each frame. */
export interface Misbehaviour {
  readonly frameMs?: number;
  readonly change?: (frame: Uint8Array) => unknown;
}

const gate = { mayConnect: () => true, mayUse: () => true };

/** Peers with stores in memory, on virtual time. */
export class ExchangeNetwork {
  readonly clock: VirtualClock = createVirtualClock();
  readonly #network: MemoryNetwork = createMemoryNetwork({ clock: this.clock, random: new SeededRandom(3) });

  async peer(name: string, options: Partial<BlobExchangeDeps> = {}): Promise<BlobPeer> {
    const store = createMemoryBlobStore();
    const transport = this.#network.createTransport(name, { gate });
    const exchange = new BlobExchange({ store, transport, clock: this.clock, ...options });
    await transport.start();
    return { name, store, transport, exchange };
  }

  /** A provider that serves `store` in its own way. Its streams share one connection of limited speed. */
  async provider(name: string, store: BlobStore, misbehaviour: Misbehaviour): Promise<{ readonly name: string }> {
    const transport = this.#network.createTransport(name, { gate });
    const server = new BlobServer(store, () => true);
    const uplink = new Uplink(this.clock, misbehaviour);
    transport.handle(BLOBS_PROTOCOL, {
      onStream: (stream) => server.serve(uplink.streamThrough(stream)),
    });
    await transport.start();
    return { name };
  }

  addressOf({ name }: { readonly name: string }) {
    return { peerId: name, addresses: [this.#network.addressOf(name)] };
  }
}

class Uplink {
  readonly #clock: Clock;
  readonly #misbehaviour: Misbehaviour;
  #previous: Promise<void> = Promise.resolve();

  constructor(clock: Clock, misbehaviour: Misbehaviour) {
    this.#clock = clock;
    this.#misbehaviour = misbehaviour;
  }

  streamThrough(stream: TransportStream): TransportStream {
    const { frameMs = 0, change } = this.#misbehaviour;
    return {
      peerId: stream.peerId,
      header: stream.header,
      [Symbol.asyncIterator]: () => stream[Symbol.asyncIterator](),
      end: () => stream.end(),
      abort: (error) => stream.abort(error),
      write: async (frame) => {
        change?.(frame);
        const sent = this.#previous.then(
          () =>
            new Promise<void>((resolve) => {
              this.#clock.setTimer(frameMs, resolve);
            }),
        );
        this.#previous = sent;
        await sent;
        await stream.write(frame);
      },
    };
  }
}
