import { printable } from "@aspenjs/operator/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { replicaPath, DOCUMENT_ARGUMENT, type DocumentArgument } from "./document-argument.ts";

export function docRemoveCommand(): AspenCommand {
  return new AspenCommand("rm")
    .summary("remove a document")
    .description(
      "Deletes a document from all nodes of the cluster, or a copy in a file. The copies of others stay. This cannot be\n" +
        "undone: if no other copy is left, the document is lost.",
    )
    .argument(...DOCUMENT_ARGUMENT)
    .examples("aspen doc rm notes", "aspen doc rm notes.aspendoc")
    .run(async (invocation, document: DocumentArgument) => {
      const name = document.kind === "cluster" ? document.name : document.path;
      if (document.kind === "cluster") await invocation.withClient(({ documents }) => documents.remove(name));
      else await (await import("./replicas/replica-file.ts")).removeReplica(replicaPath(invocation, document));
      await invocation.printDone({ document: name, removed: true }, `${printable(name)} is removed`);
    });
}
