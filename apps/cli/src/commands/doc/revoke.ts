import { printable } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { TICKET_FORMS } from "../../arguments/ticket-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { Report } from "../../output/report.ts";
import { replicaPath, DOCUMENT_ARGUMENT, type DocumentArgument } from "./document-argument.ts";
import { readTicketArgument } from "./ticket-argument.ts";

export function docRevokeCommand(): AspenCommand {
  return new AspenCommand("revoke")
    .summary("revoke a ticket of a document")
    .description(
      "Revokes one ticket of a document that this cluster or file has created. Its holder keeps its copy, and what it has\n" +
        "written stays. Other copies refuse the ticket once they are synchronized. For a document of the cluster this needs an\n" +
        "admin ticket.",
    )
    .argument(...DOCUMENT_ARGUMENT)
    .argument("<ticket>", `the ticket, or its ID, which is the author of its entries: ${TICKET_FORMS}`)
    .examples("aspen doc revoke notes TICKET", "aspen doc revoke notes @linn.ticket")
    .run(async (invocation, document: DocumentArgument, argument: string) => {
      const ticket = await readTicketArgument(invocation, argument);
      if (document.kind === "cluster") {
        await invocation.withClient(({ documents }) => documents.revokeTicket(document.name, ticket));
        return invocation.print(revokedReport(document.name));
      }
      const { withReplica } = await import("./replicas/replica-file.ts");
      await withReplica(replicaPath(invocation, document), (replica) => replica.revokeTicket(ticket));
      await invocation.print(revokedReport(document.path));
      return invocation.hint("Other copies accept the ticket until they are synchronized with this one.");
    });
}

/**
 * Revokes a document's ticket for `aspen cluster ticket --revoke`, which is not told the document's name and so finds
 * the document by the ID in the ticket.
 * @throws AspenError `not_found` if the cluster does not have that document
 */
export async function revokeInCluster(invocation: Invocation, ticket: string): Promise<Report> {
  const { document } = (await import("@aspenjs/docs-crdt/internal")).decodeDocumentTicket(ticket);
  return invocation.withClient(async ({ documents }) => {
    const found = (await documents.list()).find(({ documentId }) => documentId === document);
    if (found === undefined) {
      const remedy = 'revoke it where the document was created, with "aspen doc revoke"';
      throw new AspenError("not_found", `the cluster does not have the document of this ticket; ${remedy}`);
    }
    await documents.revokeTicket(found.name, ticket);
    return revokedReport(found.name);
  });
}

function revokedReport(name: string): Report {
  return {
    json: { document: name, revoked: true },
    table: () => `the ticket of ${printable(name)} is revoked`,
    raw: () => "",
  };
}
