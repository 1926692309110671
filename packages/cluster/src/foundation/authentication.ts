import type { Logger } from "@aspenjs/runtime";
import type { PeerClient } from "../core/network/peer-client.ts";
import type { ReleaseCheck } from "../core/network/release-check.ts";
import type { UnauthenticatedPeers } from "../core/network/unauthenticated-peers.ts";
import type { Keyring } from "../core/secrets/keyring.ts";
import type { RevokedTickets } from "../core/tickets/revoked-tickets.ts";
import type { TicketChecker } from "../core/tickets/ticket-checker.ts";

/** What features use to tell who a peer or client is, and to call other nodes. */
export interface Authentication {
  /** A rate-limited logger, for messages that unauthenticated peers can cause. */
  readonly peerLogger: Logger;
  readonly keyring: Keyring;
  /** Tells apart clusters that were bootstrapped with the same secret. */
  readonly foundingId: { readonly value: string | undefined; ensure(): Promise<void> };
  readonly revoked: RevokedTickets;
  readonly tickets: TicketChecker;
  readonly unauthenticated: UnauthenticatedPeers;
  readonly peers: PeerClient;
  readonly releases: ReleaseCheck;
}
