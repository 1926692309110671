import type { PeerId, ProtocolHandlers } from "@aspenjs/ports";

/**
 * The target of a connection from a client on the same machine: the local node itself, or another member of the cluster
 * to which the local node forwards.
 */
export interface LocalRoute {
  readonly peerId: PeerId;
  /** The peer id under which the protocol handlers see the client. No other route has it. */
  readonly callerId: PeerId;
  readonly handlers: ReadonlyMap<string, ProtocolHandlers>;
  /** Returns an administrator's ticket for the client, signed with the cluster's current secret. */
  ticket(): string;
  /**
   * Calls the listener when the route's target is no longer reachable.
   * @returns a function that removes the listener
   */
  onLost(listener: () => void): () => void;
  /** Makes the node forget the client. Call it when a connection that was served has ended. */
  close(): void;
}
