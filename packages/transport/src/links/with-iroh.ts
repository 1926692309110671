import type { PeerId } from "@aspenjs/ports";
import { isIrohAddress } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { withoutToken } from "@aspenjs/runtime/internal";
import type { SessionBackend, SessionLink } from "@aspenjs/tls/internal";
import { lastPeerIn, type LinkParts } from "@aspenjs/tls/internal/system";

/**
 * The iroh addresses are listed after this many others, so that the first of them is among the first three. Only three
 * addresses of a peer are dialled at a time, and only three go into the ticket of a document.
 */
const ADDRESSES_BEFORE_IROH = 2;

/**
 * Imports the optional iroh package, under its name on npm or its name in an installation from git. Bundlers must not
 * follow the import.
 * @throws AspenError `unsupported` if it cannot be loaded
 */
export async function importIroh(): Promise<unknown> {
  let failure: unknown;
  for (const name of ["@aspenjs/iroh", "aspen/iroh"]) {
    try {
      return await import(/* webpackIgnore: true */ /* @vite-ignore */ name);
    } catch (error) {
      failure ??= error;
    }
  }
  const remedy = 'run "npm install @aspenjs/iroh", or install "aspen" and "@number0/iroh" next to this program';
  throw new AspenError("unsupported", `iroh cannot be loaded; ${remedy} (${String(failure).split("\n")[0]})`);
}

/**
 * Wraps a backend so that it can also dial and listen on addresses with `/iroh`. The iroh package is loaded when the
 * first such address is used.
 */
export class WithIroh implements SessionBackend {
  readonly localPeerId: PeerId;
  readonly #backend: SessionBackend;
  readonly #parts: LinkParts;
  readonly #listen: readonly string[];
  #onLink: (link: SessionLink) => void = () => {};
  #iroh: Promise<SessionBackend> | undefined;

  constructor(backend: SessionBackend, parts: LinkParts, listen: readonly string[] = []) {
    this.localPeerId = backend.localPeerId;
    this.#backend = backend;
    this.#parts = parts;
    this.#listen = listen;
  }

  get addresses(): readonly string[] {
    const own = this.#listen.map((relay) => `${relay}/p2p/${this.localPeerId}`);
    return this.#backend.addresses.toSpliced(ADDRESSES_BEFORE_IROH, 0, ...own);
  }

  async start(onLink: (link: SessionLink) => void): Promise<void> {
    this.#onLink = onLink;
    await this.#backend.start(onLink);
    if (this.#listen.length > 0) await (this.#iroh ??= this.#startIroh());
  }

  async stop(): Promise<void> {
    // If iroh failed to start, the error is ignored here, because `start` or `dial` has already reported it.
    await Promise.all([
      this.#backend.stop(),
      this.#iroh?.then(
        (iroh) => iroh.stop(),
        () => {},
      ),
    ]);
  }

  peerIdOf(address: string): PeerId | undefined {
    return isIrohAddress(address) ? lastPeerIn(address) : this.#backend.peerIdOf(address);
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    if (!isIrohAddress(address)) return this.#backend.dial(address, expected, signal);
    const starting = (this.#iroh ??= this.#startIroh());
    const iroh = await starting.catch((error: Error) => {
      // The cause may pass, as a lack of memory for its process does, so the next dial tries again.
      if (this.#iroh === starting) this.#iroh = undefined;
      throw new AspenError("unsupported", error.message, { details: { address: withoutToken(address) } });
    });
    return iroh.dial(address, expected, signal);
  }

  async #startIroh(): Promise<SessionBackend> {
    const loaded = (await importIroh()) as { createIrohBackend(options: object): Promise<SessionBackend> };
    this.#parts.background?.onKeptAlive();
    const { privateKey } = this.#parts.identity;
    const iroh = await loaded.createIrohBackend({ ...this.#parts, privateKey, listen: this.#listen });
    await iroh.start(this.#onLink).catch(async (error: unknown) => {
      await iroh.stop();
      throw error;
    });
    return iroh;
  }
}
