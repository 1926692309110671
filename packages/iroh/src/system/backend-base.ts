import { setMaxListeners } from "node:events";
import { peerIdOfPublicKey, publicKeyOfPeerId } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";

/** The identity of an endpoint, and the relays at which others reach it. */
export interface IrohBackendOptions {
  /** An Ed25519 key in libp2p's form. */
  readonly privateKey: Uint8Array;
  /** Addresses such as `/dns/relay.example.org/tcp/7700/iroh/token/TOKEN`. Empty for a client. */
  readonly listen: readonly string[];
  /** Whether the gate refuses the peer. */
  readonly isRefused: (peerId: PeerId) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const PEER = /\/p2p\/([^/]+)$/;

/** What both iroh backends share, and what needs no native binding: the peer id, the addresses and their checks. */
export class BackendBase {
  readonly localPeerId: PeerId;
  readonly addresses: readonly string[];
  protected readonly options: IrohBackendOptions;
  protected readonly stopping = new AbortController();

  constructor(options: IrohBackendOptions) {
    this.options = options;
    this.localPeerId = peerIdOfPublicKey(options.privateKey.subarray(-32));
    this.addresses = options.listen.map((relay) => `${relay}/p2p/${this.localPeerId}`);
    setMaxListeners(0, this.stopping.signal);
  }

  peerIdOf(address: string): PeerId | undefined {
    if (!address.includes("/iroh")) throw new AspenError("invalid_request", `"${address}" is not an address of iroh`);
    return PEER.exec(address)?.[1];
  }

  protected targetOf(
    address: string,
    expected: PeerId | undefined,
    signal: AbortSignal,
  ): { peerId: PeerId; key: Uint8Array; relay: string } {
    signal.throwIfAborted();
    this.stopping.signal.throwIfAborted();
    const peerId = this.peerIdOf(address) ?? expected ?? "";
    const key = publicKeyOfPeerId(peerId);
    if (key === undefined || peerId !== (expected ?? peerId)) {
      throw new AspenError("invalid_request", "an address of iroh must end with /p2p/ and the id of the peer");
    }
    if (this.options.isRefused(peerId)) throw new AspenError("forbidden", "this peer may not be connected");
    return { peerId, key, relay: address.replace(PEER, "") };
  }
}
