import type { ClientEntrance } from "../clients/client-entrance.ts";
import type { Handlers } from "../clients/request-handlers.ts";
import type { NodeDocuments } from "../documents/node-documents.ts";
import type { Needs } from "../node/feature.ts";
import { recordIssuers } from "./ticket-lineage.ts";

export function ticketsFeature(
  { state, tickets, revoked, peerLogger }: Needs<"state" | "tickets" | "revoked" | "peerLogger">,
  { clients, documents }: { clients: ClientEntrance; documents: NodeDocuments | undefined },
) {
  const { issuer } = clients;
  const logger = peerLogger.child({ part: "client" });
  const handlers: Omit<Handlers<"tickets">, "rotateSecret"> = {
    async issueTicket(request, { ticket }) {
      await recordIssuers(state, ticket.id);
      return issuer.issueClientTicket(request, ticket);
    },
    joinTicket: (_request, { ticket }) => issuer.issueJoinTicket(ticket),
    async revokeTicket({ ticketId, expiresAtMs }, { ticket }) {
      const count = await revoked.revoke({ ticketId, expiresAtMs }, ticket.id);
      logger.log("info", "a ticket was revoked", { ticketId });
      tickets.disconnectInvalid();
      await documents?.applyRevocations();
      return count;
    },
  };
  return { name: "client tickets", stop: () => tickets.stop(), onApplied: () => tickets.noteApplied(), handlers };
}
