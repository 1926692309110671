import type { PeerAddress, PeerId } from "@aspenjs/ports";
import { dialInTurn } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { abandonedError, sleep, throwIfAborted } from "@aspenjs/runtime/internal";
import type { BlobHash } from "../hash/blob-hash.ts";
import type { RequestedRange } from "../hash/byte-ranges.ts";
import { limits } from "../limits.ts";
import type { PendingAdditions } from "../store/pending-additions.ts";
import { GroupRanges } from "../tree/group-ranges.ts";
import { BlobFetch } from "./blob-fetch.ts";
import type { BlobExchangeDeps, FetchOptions } from "./exchange-options.ts";
import type { FetchedBlob } from "./fetch-report.ts";
import { encodeQuestion } from "./peer-questions.ts";
import { ProviderLink } from "./provider-link.ts";
import { Provider } from "./provider.ts";
import { BLOBS_PROTOCOL } from "./wire.ts";

const NO_BYTES = new Uint8Array(0);

export interface FetchTarget {
  readonly hash: BlobHash;
  readonly ranges?: readonly RequestedRange[] | undefined;
  /** The blob's index in its sequence. It selects the first provider, which spreads the children over the providers. */
  readonly position?: number;
  /**
   * If set, the fetch of a blob of at most 16 KiB returns before it is durable, and the caller waits on this object.
   */
  readonly pending?: PendingAdditions;
}

/**
 * The state of one call of `BlobExchange.fetch`: its providers with their streams, its progress and its cancellation.
 */
export class Download {
  readonly #deps: BlobExchangeDeps;
  readonly #options: FetchOptions;
  readonly #providers: Provider[];
  readonly #found: AsyncIterator<PeerAddress> | undefined;
  readonly #running = new Set<BlobFetch>();
  readonly #onAbort = (): void => this.#cancel();
  #firstShare: number | undefined;
  #byteLength = 0;
  #presentBytes = 0;
  #receivedBytes = 0;

  constructor(deps: BlobExchangeDeps, options: FetchOptions) {
    this.#deps = deps;
    this.#options = options;
    const addresses = new Map(options.providers.map((address) => [address.peerId, address]));
    this.#providers = [...addresses.values()].map((address) => this.#createProvider(address));
    this.#found = options.findProviders?.()[Symbol.asyncIterator]();
    options.signal?.addEventListener("abort", this.#onAbort, { once: true });
  }

  async fetch(target: FetchTarget): Promise<void> {
    const { position = 0 } = target;
    for (;;) {
      const first = this.#providers.length === 0 ? 0 : position % this.#providers.length;
      const providers = [...this.#providers.slice(first), ...this.#providers.slice(0, first)];
      try {
        return await this.#fetchFrom(providers, target);
      } catch (error) {
        // If the known providers lack the blob, ask `findProviders` for another one and try again.
        if (!AspenError.isCode(error, "unavailable") || !(await this.#findProvider())) throw error;
      }
    }
  }

  /**
   * Resolves when one provider has sent all of these 16 KiB groups with the right content. Nothing is stored.
   * @throws AspenError `unavailable`
   */
  async challenge(hash: BlobHash, ranges: GroupRanges): Promise<void> {
    for (const provider of this.#providers) {
      const sent = new GroupRanges();
      try {
        const link = await provider.link();
        await link.request({ hash, ranges, withLast: true }, ({ groups }) => {
          for (const { group } of groups) sent.add({ start: group, end: group + 1 });
          return Promise.resolve();
        });
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        continue;
      }
      if ([...ranges].every((range) => sent.covers(range))) return;
    }
    throw new AspenError("unavailable", `no provider has shown that it has blob ${hash}`);
  }

  report(byteLength: number): Pick<FetchedBlob, "byteLength" | "receivedBytes" | "providers"> {
    const providers = this.#providers.map((provider) => provider.report());
    return { byteLength, receivedBytes: this.#receivedBytes, providers };
  }

  close(): void {
    this.#options.signal?.removeEventListener("abort", this.#onAbort);
    for (const provider of this.#providers) provider.release();
    void this.#found?.return?.();
  }

  async #fetchFrom(providers: readonly Provider[], { hash, ranges, pending }: FetchTarget): Promise<void> {
    const { store, clock } = this.#deps;
    const { signal, onProgress } = this.#options;
    throwIfAborted(signal);
    const progress = (addedBytes: number, presentBytes: number): void => {
      this.#byteLength += addedBytes;
      this.#presentBytes += presentBytes;
      onProgress?.({ byteLength: this.#byteLength, presentBytes: this.#presentBytes });
    };
    // The hold keeps `add` from tagging the blob, because the options of the fetch decide how it is kept.
    const add = async (content: Uint8Array): Promise<unknown> => {
      const hold = store.hold();
      try {
        return await store.add(content, { hold });
      } finally {
        hold.release();
      }
    };
    this.#firstShare ??= this.#chooseFirstShare();
    const fetch = new BlobFetch({
      store,
      clock,
      hash,
      ranges,
      firstShare: this.#firstShare,
      addSmall: (content) => (pending === undefined ? add(content) : pending.add(add(content))),
      onSize: progress,
      onReceived: (receivedBytes) => {
        this.#receivedBytes += receivedBytes;
        progress(0, receivedBytes);
      },
    });
    this.#running.add(fetch);
    try {
      await fetch.run(providers);
    } finally {
      this.#running.delete(fetch);
      for (const provider of providers) if (provider.takeWrongGroups()) this.#tellDoubt(provider.peerId, hash);
    }
  }

  /** Tells a provider that it has sent wrong content, because its disk may be damaged without its knowing. */
  #tellDoubt(peerId: PeerId, hash: BlobHash): void {
    const question = encodeQuestion({ kind: "doubt", hash });
    const options = { deadlineMs: limits.openTimeoutMs };
    this.#deps.transport.request(peerId, BLOBS_PROTOCOL, question, options).catch(() => {});
  }

  /**
   * Derives from the local peer id where in each blob to start, as a fraction, so that peers start at different places.
   */
  #chooseFirstShare(): number {
    const digest = this.#deps.store.blake3.rootOfGroup(new TextEncoder().encode(this.#deps.transport.localPeerId));
    return new DataView(digest.buffer, digest.byteOffset).getUint32(0) / 2 ** 32;
  }

  #cancel(): void {
    const { signal } = this.#options;
    if (signal === undefined) return;
    const error = abandonedError(signal);
    for (const fetch of this.#running) fetch.cancel(error);
    for (const provider of this.#providers) provider.close(error);
  }

  async #findProvider(): Promise<boolean> {
    if (this.#found === undefined || this.#providers.length >= limits.providersMax) return false;
    const found = await this.#found.next();
    if (found.done === true) return false;
    const address = found.value;
    if (this.#providers.some(({ peerId }) => peerId === address.peerId)) return await this.#findProvider();
    this.#providers.push(this.#createProvider(address));
    return true;
  }

  #createProvider(address: PeerAddress): Provider {
    const { clock, store } = this.#deps;
    return new Provider(address, {
      connect: async ({ peerId, addresses }) => {
        await this.#connect(peerId, addresses);
        const options = { deadlineMs: limits.openTimeoutMs, ...this.#signalOption() };
        const stream = await this.#deps.transport.openStream(peerId, BLOBS_PROTOCOL, NO_BYTES, options);
        return new ProviderLink(stream, store.blake3, clock);
      },
      pause: (delayMs) => sleep(clock, delayMs),
    });
  }

  async #connect(peerId: PeerId, addresses: readonly string[]): Promise<void> {
    const { transport } = this.#deps;
    let failure: unknown = new AspenError("unavailable", "the provider is not connected, and has no addresses");
    const connect = async (address: string): Promise<PeerId> => {
      if (transport.connectedPeers.includes(peerId)) return peerId;
      const found = await transport.connect(address, { deadlineMs: limits.openTimeoutMs, ...this.#signalOption() });
      if (found === peerId) return found;
      throw new AspenError("unavailable", `another peer answers at ${address}`);
    };
    for (const dial of dialInTurn(addresses, connect, peerId)) {
      try {
        await dial;
        return;
      } catch (error) {
        failure = error;
      }
    }
    if (!transport.connectedPeers.includes(peerId)) throw failure;
  }

  #signalOption(): { readonly signal?: AbortSignal } {
    const { signal } = this.#options;
    return signal === undefined ? {} : { signal };
  }
}
