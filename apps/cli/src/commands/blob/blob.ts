import { AspenCommand } from "../../invocation/aspen-command.ts";
import { blobAddCommand } from "./add.ts";
import { blobFetchCommand } from "./fetch.ts";
import { blobGetCommand } from "./get.ts";
import { blobListCommand } from "./list.ts";
import { blobCollectCommand, blobRemoveCommand } from "./remove.ts";
import { blobStatusCommand } from "./status.ts";
import { blobTagCommand, blobUntagCommand } from "./tag.ts";
import { blobTicketCommand } from "./ticket.ts";
import { blobVerifyCommand } from "./verify.ts";

export function blobCommand(): AspenCommand {
  return new AspenCommand("blob")
    .summary("store files and directories of any size")
    .description(
      "Stores files and directories of any size under the BLAKE3 hash of their content. A blob stays until it or its tag\n" +
        "is deleted.",
    )
    .examples(
      "aspen blob add film.mkv --tag films/1",
      ["aspen blob get films/1 film.mkv", "on any machine with a ticket"],
      ["aspen blob add photos --tag photos", "a directory"],
      ["aspen blob ticket films/1 --ttl 24h", 'for "aspen blob fetch", which reads this blob only'],
    )
    .subcommands(
      blobAddCommand(),
      blobGetCommand(),
      blobListCommand(),
      blobStatusCommand(),
      blobTagCommand(),
      blobUntagCommand(),
      blobRemoveCommand(),
      blobCollectCommand(),
      blobVerifyCommand(),
      blobTicketCommand(),
      blobFetchCommand(),
    );
}
