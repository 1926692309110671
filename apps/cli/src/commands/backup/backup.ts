import { UsageError } from "@aspenjs/operator/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { backupListCommand } from "./list.ts";
import { backupVerifyCommand } from "./verify.ts";

export function backupCommand(): AspenCommand {
  return new AspenCommand("backup")
    .summary("list and check backups")
    .description(
      "Reads automatic backups and the files of aspen cluster backup, without a cluster. aspen-node restore restores them.",
    )
    .argument("[file]")
    .examples("aspen backup verify aspen.backup")
    .action((file = "FILE") => {
      const commands = `"aspen cluster backup ${file}" writes a backup, and "aspen backup verify ${file}" checks one`;
      throw new UsageError(commands);
    })
    .subcommands(backupListCommand(), backupVerifyCommand());
}
