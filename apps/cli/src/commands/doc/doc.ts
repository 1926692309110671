import { Command } from "commander";
import { examples } from "../../invocation/help.ts";
import type { CommandRunner } from "../../invocation/invocation.ts";
import { docCreateCommand, docJoinCommand } from "./create.ts";
import { docExportCommand } from "./export.ts";
import { docListCommand } from "./list.ts";
import { docRemoveCommand } from "./remove.ts";
import { docRevokeCommand } from "./revoke.ts";
import { docShareCommand } from "./share.ts";
import { docSyncCommand } from "./sync.ts";
import { docDeleteCommand, docGetCommand, docSetCommand } from "./values.ts";
import { docWatchCommand } from "./watch.ts";

export function docCommand(runner: CommandRunner): Command {
  const doc = new Command("doc")
    .summary("read and change documents, also offline")
    .description(
      "Reads and changes documents. A document has any number of copies: on the nodes of the cluster, and in files on other\n" +
        "machines, which can be changed offline. Copies that are synchronized become equal; the last change\n" +
        "of a key wins.",
    )
    .addHelpText(
      "after",
      examples(
        ["aspen doc create notes", "in the cluster"],
        ["aspen doc share notes", "prints a ticket"],
        ["aspen doc join notes.aspendoc TICKET", "on a laptop, without access to the cluster"],
        ["aspen doc set notes.aspendoc title Trees", "also offline"],
        ["aspen doc sync notes.aspendoc", "online again"],
      ),
    );
  const builders = [
    docCreateCommand,
    docJoinCommand,
    docSetCommand,
    docGetCommand,
    docDeleteCommand,
    docListCommand,
    docWatchCommand,
    docShareCommand,
    docRevokeCommand,
    docSyncCommand,
    docExportCommand,
    docRemoveCommand,
  ];
  for (const build of builders) doc.addCommand(build(runner));
  return doc;
}
