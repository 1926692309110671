/**
 * Verifies the ticket that a client presents. The signature covers every field (PT1), and is checked before any field
 * is used (PT2). A ticket of another cluster, or one that has expired or was revoked, is rejected (PT3).
 */
import { equalSecrets, type KeyObject } from "@aspenjs/runtime/internal/crypto";
import { readSignedTicket, ticketSignature, type ClientTicket } from "./client-ticket.ts";
import type { TicketOutcome } from "./ticket-text.ts";

/** The key, time and revocations against which a ticket is verified. */
export interface TicketCheck {
  readonly ticketKey: KeyObject;
  /** Wall-clock milliseconds since 1970. */
  readonly nowMs: number;
  /** When given, tickets of other clusters are rejected. */
  readonly clusterId?: string;
  readonly isRevoked?: (ticketId: string) => boolean;
}

/**
 * Checks the signature, cluster, expiry and revocation of a ticket, and returns what it allows.
 * @param bytes the binary form of the ticket, from the client's hello
 */
export function verifyClientTicket(bytes: Uint8Array, check: TicketCheck): TicketOutcome<ClientTicket> {
  const signed = readSignedTicket(bytes);
  if (signed.kind === "refused") return signed;
  const { ticket, signature } = signed.ticket;
  const expected = ticketSignature(ticket, check.ticketKey);
  if (!equalSecrets(signature, expected)) return { kind: "refused", reason: "badSignature" };
  if (check.clusterId !== undefined && ticket.clusterId !== check.clusterId) {
    return { kind: "refused", reason: "otherCluster" };
  }
  if (isExpired(ticket, check.nowMs)) return { kind: "refused", reason: "expired" };
  if (check.isRevoked?.(ticket.id) === true) return { kind: "refused", reason: "revoked" };
  return { kind: "accepted", ticket };
}

/** A ticket may expire while its connection is open, so nodes check this at every request. */
function isExpired(ticket: ClientTicket, nowMs: number): boolean {
  return ticket.expiresAtMs !== undefined && nowMs >= ticket.expiresAtMs;
}
