import { printable, UsageError } from "@aspenjs/operator/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { DOCUMENT_ARGUMENT, type DocumentArgument } from "./document-argument.ts";

export function docExportCommand(): AspenCommand {
  return new AspenCommand("export")
    .summary("choose the keys that the cluster keeps in a document")
    .description(
      "The leader keeps the document equal to the keys of the cluster with these prefixes. Keys that no prefix covers any more\n" +
        "stay in the document. Needs an admin ticket.",
    )
    .argument(...DOCUMENT_ARGUMENT)
    .argument("[prefix...]", "the prefixes")
    .option("--stop", "stop exporting keys")
    .examples("aspen doc export shared app/ config/", ["aspen doc export shared --stop", "the document stays"])
    .run(
      async (
        invocation,
        document: DocumentArgument,
        prefixes: readonly string[],
        { stop = false }: { readonly stop?: boolean },
      ) => {
        if (document.kind === "file") throw new UsageError("only a document of the cluster can export its keys");
        if (stop === prefixes.length > 0) throw new UsageError("specify prefixes or --stop");
        if (prefixes.includes("")) throw new UsageError("an empty prefix matches every key; name the keys to export");
        const { name } = document;
        await invocation.withClient(({ documents }) => documents.change(name, { exportedPrefixes: prefixes }));
        const text = stop ? "exports no keys" : `has the keys below ${prefixes.map(printable).join(" ")}`;
        await invocation.printDone({ document: name, exportedPrefixes: prefixes }, `${printable(name)} ${text}`);
      },
    );
}
