import { AspenCommand } from "../../invocation/aspen-command.ts";
import { docCreateCommand, docJoinCommand } from "./create.ts";
import { docExportCommand } from "./export.ts";
import { docListCommand } from "./list.ts";
import { docRemoveCommand } from "./remove.ts";
import { docRevokeCommand } from "./revoke.ts";
import { docShareCommand } from "./share.ts";
import { docSyncCommand } from "./sync.ts";
import { docDeleteCommand, docGetCommand, docSetCommand } from "./values.ts";
import { docWatchCommand } from "./watch.ts";

export function docCommand(): AspenCommand {
  return new AspenCommand("doc")
    .summary("read and change documents, also offline")
    .description(
      "Reads and changes documents. A document has any number of copies: on the nodes of the cluster, and in files on other\n" +
        "machines, which can be changed offline. Copies that are synchronized become equal; the last change\n" +
        "of a key wins.",
    )
    .examples(
      ["aspen doc create notes", "in the cluster"],
      ["aspen doc share notes", "prints a ticket"],
      ["aspen doc join notes.aspendoc TICKET", "on a laptop, without access to the cluster"],
      ["aspen doc set notes.aspendoc title Trees", "also offline"],
      ["aspen doc sync notes.aspendoc", "online again"],
    )
    .subcommands(
      docCreateCommand(),
      docJoinCommand(),
      docSetCommand(),
      docGetCommand(),
      docDeleteCommand(),
      docListCommand(),
      docWatchCommand(),
      docShareCommand(),
      docRevokeCommand(),
      docSyncCommand(),
      docExportCommand(),
      docRemoveCommand(),
    );
}
