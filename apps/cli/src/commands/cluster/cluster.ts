import { AspenCommand } from "../../invocation/aspen-command.ts";
import { clusterBackupCommand } from "./backup.ts";
import {
  clusterAddLearnerCommand,
  clusterChangeMembershipCommand,
  clusterPromoteCommand,
  clusterRemoveCommand,
  clusterTransferLeaderCommand,
} from "./membership/change.ts";
import { clusterInitCommand } from "./membership/init.ts";
import { clusterReplaceCommand } from "./membership/replace.ts";
import { clusterMetricsCommand } from "./metrics.ts";
import { clusterNodesCommand } from "./nodes.ts";
import { clusterResumeWritesCommand } from "./resume-writes.ts";
import { clusterRotateSecretCommand } from "./secrets/rotate-secret.ts";
import { clusterTicketCommand } from "./secrets/ticket.ts";
import { clusterSnapshotCommand } from "./snapshot.ts";
import { clusterMembersCommand, clusterStatusCommand } from "./status.ts";

export function clusterCommand(): AspenCommand {
  return new AspenCommand("cluster")
    .summary("inspect and change the cluster")
    .description("Inspects and changes the cluster. Commands that change the membership return when it is committed.")
    .examples("aspen cluster status", "aspen cluster transfer-leader 2")
    .subcommands(
      clusterStatusCommand(),
      clusterMembersCommand(),
      clusterNodesCommand(),
      clusterInitCommand(),
      clusterAddLearnerCommand(),
      clusterPromoteCommand(),
      clusterReplaceCommand(),
      clusterChangeMembershipCommand(),
      clusterRemoveCommand(),
      clusterTransferLeaderCommand(),
      clusterBackupCommand(),
      clusterResumeWritesCommand(),
      clusterSnapshotCommand(),
      clusterMetricsCommand(),
      clusterTicketCommand(),
      clusterRotateSecretCommand(),
    );
}
