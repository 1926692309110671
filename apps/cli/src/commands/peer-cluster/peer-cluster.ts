import { AspenCommand } from "../../invocation/aspen-command.ts";
import {
  peerClusterAddCommand,
  peerClusterDisableCommand,
  peerClusterEnableCommand,
  peerClusterFilterCommand,
  peerClusterPriorityCommand,
  peerClusterRemoveCommand,
} from "./settings.ts";
import { peerClusterListCommand, peerClusterStatusCommand } from "./status.ts";

export function peerClusterCommand(): AspenCommand {
  return new AspenCommand("peer-cluster")
    .summary("import keys of other clusters")
    .description(
      "Imports keys that other clusters share in a document. This cluster keeps its own value of a key that it has set\n" +
        "itself, and remembers where each imported key comes from.",
    )
    .examples(
      ["aspen doc create shared --export app/", "in the other cluster"],
      ["aspen doc share shared --access read", "in the other cluster: prints a ticket"],
      ["aspen peer-cluster add berlin TICKET", "in this one"],
      "aspen peer-cluster status berlin",
    )
    .subcommands(
      peerClusterAddCommand(),
      peerClusterListCommand(),
      peerClusterFilterCommand(),
      peerClusterPriorityCommand(),
      peerClusterEnableCommand(),
      peerClusterDisableCommand(),
      peerClusterRemoveCommand(),
      peerClusterStatusCommand(),
    );
}
