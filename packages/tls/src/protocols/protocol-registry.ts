import type { PeerId, ProtocolHandlers } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { TransportLimits } from "../limits.ts";

const textEncoder = new TextEncoder();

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
    assertProtocolName(protocol, this.#limits);
    assert(!this.#handlers.has(protocol), `protocol ${protocol} has one set of handlers`);
    assert(this.#handlers.size < this.#limits.protocolsMax, "an endpoint has at most protocolsMax protocols");
    this.#handlers.set(protocol, handlers);
  }

  isAuthenticating(peerId: PeerId): boolean {
    return [...this.#handlers.values()].some((handlers) => handlers.isAuthenticating?.(peerId) === true);
  }

  find(protocol: string): ProtocolHandlers | undefined {
    return this.#handlers.get(protocol);
  }
}

export function assertProtocolName(protocol: string, limits: TransportLimits): void {
  const byteLength = textEncoder.encode(protocol).byteLength;
  assert(byteLength > 0 && byteLength <= limits.protocolBytesMax, "a protocol name has 1 to protocolBytesMax bytes");
}
