import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { SessionBackend, SessionLink } from "@aspenjs/tls/internal";
import { lastPeerIn } from "@aspenjs/tls/internal/system";

/** A backend that only dials, and loads the real backend lazily: `load` is called at the first dial, and not before. */
export class DeferredBackend implements SessionBackend {
  readonly localPeerId: PeerId;
  readonly addresses = [];
  readonly #load: () => Promise<SessionBackend>;
  #onLink: (link: SessionLink) => void = () => {};
  #loaded: Promise<SessionBackend> | undefined;

  constructor(localPeerId: PeerId, load: () => Promise<SessionBackend>) {
    this.localPeerId = localPeerId;
    this.#load = load;
  }

  start(onLink: (link: SessionLink) => void): Promise<void> {
    this.#onLink = onLink;
    return Promise.resolve();
  }

  async stop(): Promise<void> {
    const backend = await this.#loaded?.catch(() => undefined);
    await backend?.stop();
  }

  /**
   * Returns the peer id in the address without loading libp2p, or `undefined` if the id is not in its usual form. In
   * that case, the dial later finds out who the peer is, or that the text is not an address.
   */
  peerIdOf(address: string): PeerId | undefined {
    return lastPeerIn(address);
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    this.#loaded ??= this.#start().catch((error: unknown) => {
      // The cause may pass, as a lack of file descriptors does, so the next dial tries again.
      this.#loaded = undefined;
      throw error;
    });
    const backend = await this.#loaded;
    signal.throwIfAborted();
    return backend.dial(address, expected, signal);
  }

  async #start(): Promise<SessionBackend> {
    try {
      const backend = await this.#load();
      await backend.start(this.#onLink);
      return backend;
    } catch (cause) {
      throw new AspenError("unavailable", "libp2p cannot be started", { cause });
    }
  }
}
