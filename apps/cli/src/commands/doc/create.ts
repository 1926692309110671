import { printable, UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { prefixParser } from "../../arguments/arg-parser.ts";
import { TICKET_FORMS } from "../../arguments/ticket-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { Report } from "../../output/report.ts";
import { replicaPath, DOCUMENT_ARGUMENT, openReplica, type DocumentArgument } from "./document-argument.ts";
import { readTicketArgument } from "./ticket-argument.ts";

export function docCreateCommand(): AspenCommand {
  return new AspenCommand("create")
    .summary("create a document")
    .description(
      "Creates a document in the cluster, or in a file. A cluster exports, imports or joins at most 1,000 documents.",
    )
    .argument(...DOCUMENT_ARGUMENT)
    .option(
      "--export <prefix...>",
      "keep the document equal to the keys of the cluster with these prefixes; needs an admin ticket",
      prefixParser("name the keys to export"),
    )
    .examples(
      ["aspen doc create notes", "in the cluster: every node has a copy"],
      ["aspen doc create ./notes.aspendoc", "in a file, without a cluster"],
      ["aspen doc create shared --export app/", 'for "aspen peer-cluster add" in other clusters'],
    )
    .run(async (invocation, document: DocumentArgument, options: { readonly export?: readonly string[] }) => {
      const exportedPrefixes = options.export;
      if (document.kind === "cluster") {
        const settings = exportedPrefixes === undefined ? {} : { exportedPrefixes };
        const { documentId } = await invocation.withClient(({ documents }) =>
          documents.create(document.name, settings),
        );
        return invocation.print(createdReport(document.name, documentId, "is created"));
      }
      if (exportedPrefixes !== undefined) throw new UsageError("only a document of the cluster can export its keys");
      const documentId = await createReplica(invocation, document.path, undefined);
      return invocation.print(createdReport(document.path, documentId, "is created"));
    });
}

export function docJoinCommand(): AspenCommand {
  return new AspenCommand("join")
    .summary("get a copy of a document that others share")
    .description(
      "Makes a file, or the cluster, a copy of a document. It can be read and changed offline from then on. A copy that\n" +
        "exists keeps its content and gets the new ticket, which replaces one that has expired or was revoked.",
    )
    .argument(...DOCUMENT_ARGUMENT)
    .argument("<ticket>", `a ticket from "aspen doc share": ${TICKET_FORMS}`)
    .examples(
      ["aspen doc join notes.aspendoc TICKET", "on a laptop, which needs no access to the cluster"],
      ["aspen doc join notes.aspendoc - < ticket", "keeps the ticket out of the list of processes"],
      ["aspen doc join notes TICKET", "the cluster gets a copy"],
    )
    .run(async (invocation, document: DocumentArgument, text: string) => {
      const ticket = await readTicketArgument(invocation, text);
      if (document.kind === "cluster") {
        const { documentId } = await invocation.withClient(({ documents }) =>
          documents.create(document.name, { ticket }),
        );
        return invocation.print(createdReport(document.name, documentId, "is a copy of the document now"));
      }
      const documentId = await createReplica(invocation, document.path, ticket);
      await invocation.print(createdReport(document.path, documentId, "is a copy of the document now"));
      return synchronizeIfPossible(invocation, document);
    });
}

/** Creates a replica in a file, of a new document or of the ticket's document, and returns the document's ID. */
async function createReplica(invocation: Invocation, path: string, ticket: string | undefined): Promise<string> {
  const { replicaExists, withNewReplica } = await import("./replicas/replica-file.ts");
  const file = replicaPath(invocation, { path });
  if (ticket === undefined && (await replicaExists(file))) throw new AspenError("conflict", `${path} exists already`);
  return withNewReplica(file, ticket === undefined ? {} : { ticket }, (replica) => Promise.resolve(replica.id));
}

/**
 * Synchronizes a replica that has just joined. A failure is only a hint, because the replica can get its content later.
 */
async function synchronizeIfPossible(
  invocation: Invocation,
  { path }: { readonly kind: "file"; readonly path: string },
): Promise<void> {
  try {
    const { heldBack = [] } = await (await openReplica(invocation, { path })).synchronize();
    if (heldBack.length > 0) invocation.hint(`it differs from its peer: ${heldBack.join("; ")}`);
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    invocation.hint(`it is not synchronized yet: ${error.message}`);
    if (error.retryable) invocation.hint(`to try again: aspen doc sync ${printable(path)}`);
  }
}

function createdReport(name: string, documentId: string, text: string): Report {
  return {
    json: { document: name, documentId },
    table: () => `${printable(name)} ${text}`,
    raw: () => `${documentId}\n`,
  };
}
