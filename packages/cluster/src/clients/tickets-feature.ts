import { recordIssuers } from "../core/tickets/ticket-lineage.ts";
import type { Needs } from "../foundation/feature.ts";
import { isInitialized } from "../foundation/node-parts.ts";
import type { Handlers } from "../foundation/request-handlers.ts";
import type { ClientEntrance } from "./client-entrance.ts";

export function ticketsFeature(
  node: Needs<"raft" | "state" | "tickets" | "revoked" | "foundingId" | "peerLogger">,
  { clients, onRevoked }: { clients: ClientEntrance; onRevoked: () => Promise<void> | undefined },
) {
  const { state, tickets, revoked, foundingId, peerLogger } = node;
  const { issuer } = clients;
  const logger = peerLogger.child({ part: "client" });
  const handlers: Omit<Handlers<"tickets">, "rotateSecret"> = {
    async issueTicket(request, { ticket }) {
      // A member that lacks the founding id sends the client to the leader, so that the ticket names that id (KV9).
      if (isInitialized(node)) await foundingId.ensure();
      await recordIssuers(state, ticket.id);
      return issuer.issueClientTicket(request, ticket);
    },
    joinTicket: (_request, { ticket }) => issuer.issueJoinTicket(ticket),
    async revokeTicket({ ticketId, expiresAtMs }, { ticket }) {
      const count = await revoked.revoke({ ticketId, expiresAtMs }, ticket.id);
      logger.log("info", "a ticket was revoked", { ticketId });
      tickets.disconnectInvalid();
      await onRevoked();
      return count;
    },
  };
  return { name: "client tickets", stop: () => tickets.stop(), onApplied: () => tickets.noteApplied(), handlers };
}
