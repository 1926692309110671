/**
 * `libp2p.dial` joins all dials to one peer: it tries their addresses one after the other, and gives every caller the
 * same connection. Then addresses cannot race each other, and a probe of one address may report another one. This
 * service dials exactly one address, through libp2p's transport manager.
 */
import { AspenError } from "@aspenjs/runtime";
import type { Connection } from "@libp2p/interface";
import type { Multiaddr } from "@multiformats/multiaddr";

interface DialComponents {
  readonly transportManager: {
    dial(address: Multiaddr, options: { readonly signal: AbortSignal }): Promise<Connection>;
  };
}

export class DirectDials {
  readonly #components: DialComponents;

  constructor(components: DialComponents) {
    this.#components = components;
  }

  /**
   * Rejects as soon as the signal aborts, because not every transport does. A connection that opens after that is
   * closed.
   */
  dial(address: Multiaddr, signal: AbortSignal): Promise<Connection> {
    return new Promise((resolve, reject) => {
      const onAbort = (): void => reject(signal.reason);
      const settle = (finish: () => void): void => {
        signal.removeEventListener("abort", onAbort);
        finish();
      };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#components.transportManager.dial(address, { signal }).then(
        (connection) =>
          settle(() => {
            if (signal.aborted) connection.abort(new AspenError("timeout", "the dial has ended"));
            else resolve(connection);
          }),
        (error: unknown) => settle(() => reject(error)),
      );
    });
  }
}
