import type { PeerId } from "@aspenjs/ports";

/**
 * What an adapter implements: authenticated links to peers, in both directions. `Endpoint` adds sessions, limits and
 * redialling.
 */
export interface SessionBackend {
  readonly localPeerId: PeerId;
  /** The addresses that other endpoints can dial. They are known after `start`. */
  readonly addresses: readonly string[];
  /** `onLink` is called for every link that a peer opened. */
  start(onLink: (link: SessionLink) => void): Promise<void>;
  /** Stops listening and closes every link. */
  stop(): Promise<void>;
  /** The peer that the address names, if it names one. Throws `AspenError` for text that is not an address. */
  peerIdOf(address: string): PeerId | undefined;
  /**
   * Connects to the `expected` peer, or to any peer if it is undefined. The signal ends the dial, and not a link that
   * is open. Rejects with `AspenError`: `forbidden` (this side's gate), `unavailable`, or the signal's reason.
   */
  dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink>;
}

/** An ordered, reliable, bidirectional byte stream to one authenticated peer. None of its methods throws. */
export interface SessionLink {
  readonly peerId: PeerId;
  /** Whether this side dialled. */
  readonly isDialer: boolean;
  /** Whether the bytes pass through a relay at this moment. */
  readonly isRelayed?: boolean;
  attach(receiver: LinkReceiver): void;
  /**
   * Writes the bytes and takes ownership of them. Returns `false` if they were accepted, but the caller should wait for
   * `onWritable` before the next write.
   * @param mayFree only this and earlier writes use the bytes' `ArrayBuffer`, so the link may free it after sending
   * them
   */
  write(bytes: Uint8Array, mayFree?: boolean): boolean;
  /** Sends what was written, as long as the peer reads, and closes. */
  close(): void;
}

/** What a backend calls when bytes arrive on a link, when the link has room again, and when it ends. */
export interface LinkReceiver {
  /**
   * Called with the next bytes from the peer.
   * @param isLasting the link never changes the bytes, which saves a copy. By default they are valid during the call
   * only
   * @param mayFree nothing else uses their `ArrayBuffer`, so the receiver may free it after the call
   */
  onData(bytes: Uint8Array, isLasting?: boolean, mayFree?: boolean): void;
  /** Called when the link has room again, after `write` has returned `false`. */
  onWritable(): void;
  /** Called once when the link has closed, whichever side closed it. No other call follows. */
  onClosed(): void;
}
