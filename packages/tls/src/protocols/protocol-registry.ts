import type { PeerId, ProtocolHandlers } from "@aspenjs/ports";
import type { TransportLimits } from "../limits.ts";
import { wrongCall } from "../transport-error.ts";

/** The handlers of a protocol over which peers prove who they are. */
export interface AuthenticatingHandlers extends ProtocolHandlers {
  /**
   * Whether this peer is in the middle of authenticating. Frames that the gate refuses meanwhile are logged at the
   * level `debug`, and not as warnings.
   */
  readonly isAuthenticating?: (peerId: PeerId) => boolean;
}

/** The handlers of this endpoint by protocol name. All are added before the endpoint starts. */
export class ProtocolRegistry {
  readonly #limits: TransportLimits;
  readonly #handlers = new Map<string, AuthenticatingHandlers>();

  constructor(limits: TransportLimits) {
    this.#limits = limits;
  }

  add(protocol: string, handlers: ProtocolHandlers): void {
    const { protocolsMax } = this.#limits;
    if (this.#handlers.has(protocol)) {
      throw wrongCall(`the protocol ${JSON.stringify(protocol)} has handlers already: give all of them in one call`);
    }
    if (this.#handlers.size >= protocolsMax) {
      throw wrongCall(`a transport handles at most ${protocolsMax} protocols: raise limits.protocolsMax on both sides`);
    }
    this.#handlers.set(protocol, handlers);
  }

  isAuthenticating(peerId: PeerId): boolean {
    return [...this.#handlers.values()].some((handlers) => handlers.isAuthenticating?.(peerId) === true);
  }

  find(protocol: string): ProtocolHandlers | undefined {
    return this.#handlers.get(protocol);
  }
}
