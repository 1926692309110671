import type { Logger } from "@aspenjs/api";
import type { Handlers } from "../clients/request-handlers.ts";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import type { SecretRotator } from "../secrets/secret-rotator.ts";
import type { RevokedTickets } from "./revoked-tickets.ts";
import type { TicketChecker } from "./ticket-checker.ts";
import type { TicketIssuer } from "./ticket-issuer.ts";
import { recordIssuers } from "./ticket-lineage.ts";

export interface TicketHandlerDeps {
  readonly state: ConsensusGateway;
  readonly tickets: TicketChecker;
  readonly issuer: TicketIssuer;
  readonly revoked: RevokedTickets;
  readonly rotator: SecretRotator;
  /** Resolves when the tickets that revoked client tickets have issued are revoked on all connected members. */
  readonly documents: { applyRevocations(): Promise<unknown> } | undefined;
  readonly logger: Logger;
}

export function ticketHandlers(deps: TicketHandlerDeps): Handlers<"tickets"> {
  const { state, tickets, issuer, revoked, rotator, documents, logger } = deps;
  return {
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
    rotateSecret: (request, { ticket }) => rotator.serve(request, ticket.secretName),
  };
}
