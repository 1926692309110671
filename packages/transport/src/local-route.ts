import type { PeerId, ProtocolHandlers } from "@aspenjs/api";

/** Where the stream of a client on the same machine leads: to the node, or through it to another member. */
export interface LocalRoute {
  readonly peerId: PeerId;
  /** The peer that the handlers see. */
  readonly callerId: PeerId;
  readonly handlers: ReadonlyMap<string, ProtocolHandlers>;
  /** An administrator's ticket that the current secret has signed. */
  ticket(): string;
  /** @returns a function that removes the listener */
  onLost(listener: () => void): () => void;
}
