/** The commands that make one membership change, or move leadership. */
import { parseMember, parseNodeId, parseNodeIds } from "@aspenjs/operator/internal";
import { readNodeArgument } from "@aspenjs/operator/internal/fs";
import type { NodeId, NodeRecord } from "@aspenjs/ports";
import { argParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import { stateReport } from "../state-report.ts";

interface AddLearnerOptions {
  readonly nodeFile?: string;
  readonly wait?: boolean;
}

export function clusterAddLearnerCommand(): AspenCommand {
  return new AspenCommand("add-learner")
    .summary("add a node as a learner")
    .description(
      "Adds a node as a learner: it receives all data and has no vote. The node must be running with the cluster secret.",
    )
    .argument("[ID=PEERID@ADDRESS]", "the node; separate several addresses with commas", argParser(parseMember))
    .option("--node-file <file>", "the node.json in the data directory of the node", argParser(parsePath))
    .option("--wait", "wait until the node has caught up")
    .examples("aspen cluster add-learner --node-file 4/node.json --wait --deadline 5m")
    .run(async (invocation, member: NodeRecord | undefined, options: AddLearnerOptions) => {
      const node = await readNodeArgument(member, options.nodeFile, invocation.host.workingDirectory);
      const waitForCatchUp = options.wait === true;
      const state = await invocation.withClient(({ cluster }) => cluster.addLearner(node, { waitForCatchUp }));
      await invocation.print(stateReport(state));
    });
}

interface PromoteOptions {
  readonly replace?: NodeId;
  readonly force?: boolean;
}

export function clusterPromoteCommand(): AspenCommand {
  return new AspenCommand("promote")
    .summary("make a learner a voter")
    .description("Makes a learner a voter. The learner must have caught up and be healthy.")
    .argument("<id>", "ID of the learner", argParser(parseNodeId))
    .option("--replace <id>", "remove this voter in the same change", argParser(parseNodeId))
    .option("--force", "ignore the lag and health of the learner; changes that put data at risk are still rejected")
    .examples("aspen cluster promote 4", "aspen cluster promote 4 --replace 2")
    .run(async (invocation, nodeId: NodeId, { replace, force = false }: PromoteOptions) => {
      const options = replace === undefined ? { force } : { force, replace };
      const state = await invocation.withClient(({ cluster }) => cluster.promoteLearner(nodeId, options));
      await invocation.print(stateReport(state));
    });
}

interface ChangeMembershipOptions {
  readonly voters: readonly NodeId[];
  readonly retainRemoved?: boolean;
}

export function clusterChangeMembershipCommand(): AspenCommand {
  return new AspenCommand("change-membership")
    .summary("replace the set of voters")
    .description("Changes the set of voters to any other set of members, by joint consensus.")
    .requiredOption(
      "--voters <ids>",
      "IDs of all voters after the change, separated by commas",
      argParser(parseNodeIds),
    )
    .option("--retain-removed", "keep former voters as learners")
    .examples("aspen cluster change-membership --voters 1,2,4 --retain-removed")
    .run(async (invocation, { voters, retainRemoved = false }: ChangeMembershipOptions) => {
      const options = { retainRemovedAsLearners: retainRemoved };
      const state = await invocation.withClient(({ cluster }) => cluster.changeMembership(voters, options));
      await invocation.print(stateReport(state));
    });
}

export function clusterRemoveCommand(): AspenCommand {
  return new AspenCommand("remove")
    .summary("remove a node from the cluster")
    .description(
      "Removes a voter or a learner. A leader that is removed commits the change, then steps down. Large values\n" +
        "and changes of documents that only this node has are lost to the cluster, so keep its directory until you have checked.",
    )
    .argument("<id>", "ID of the node", argParser(parseNodeId))
    .examples("aspen cluster remove 3")
    .run(async (invocation, nodeId: NodeId) => {
      const state = await invocation.withClient(({ cluster }) => cluster.removeNode(nodeId));
      await invocation.print(stateReport(state));
    });
}

export function clusterTransferLeaderCommand(): AspenCommand {
  return new AspenCommand("transfer-leader")
    .summary("transfer leadership to another voter")
    .description("Transfers leadership to the given voter, or to the most up-to-date one, and prints the new leader.")
    .argument("[id]", "ID of the next leader", argParser(parseNodeId))
    .examples("aspen cluster transfer-leader", "aspen cluster transfer-leader 2")
    .run(async (invocation, nodeId: NodeId | undefined) => {
      const leader = String(await invocation.withClient(({ cluster }) => cluster.transferLeadership(nodeId)));
      await invocation.print({
        json: { leader },
        table: () => `node ${leader} is the leader`,
        raw: () => `${leader}\n`,
      });
    });
}
