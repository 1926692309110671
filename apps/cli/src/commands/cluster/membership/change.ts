/** The commands that make one membership change, or move leadership. */
import type { ClusterController } from "@aspenjs/kv";
import { parseMember, parseNodeId, parseNodeIds } from "@aspenjs/operator/internal";
import { readNodeArgument } from "@aspenjs/operator/internal/fs";
import type { ClusterState, NodeId, NodeRecord } from "@aspenjs/ports";
import { argParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { labelOf, readLabels } from "../../../probe/host-names.ts";
import { stateReport } from "../state-report.ts";

type NameOf = (nodeId: NodeId) => string;

/** Makes a change, and prints the members with a line that says what has happened to which node. */
async function changeAndPrint(
  invocation: Invocation,
  change: (cluster: ClusterController) => Promise<ClusterState>,
  outcomeText: (nameOf: NameOf) => string,
): Promise<void> {
  const report = await invocation.withClient(async (client) => {
    const { names, records } = await readLabels(client);
    const state = await change(client.cluster);
    const nameOf: NameOf = (nodeId) => labelOf(nodeId, names, [...records, ...state.membership.nodes]);
    return stateReport(state, names, outcomeText(nameOf));
  });
  await invocation.print(report);
}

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
      await changeAndPrint(
        invocation,
        (cluster) => cluster.addLearner(node, { waitForCatchUp }),
        (nameOf) => `node ${nameOf(node.nodeId)} is a member`,
      );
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
      await changeAndPrint(
        invocation,
        (cluster) => cluster.promoteLearner(nodeId, options),
        (nameOf) =>
          `node ${nameOf(nodeId)} is a voter${replace === undefined ? "" : ` in place of node ${nameOf(replace)}`}`,
      );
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
      await changeAndPrint(
        invocation,
        (cluster) => cluster.changeMembership(voters, options),
        (nameOf) => `the voters are ${voters.map(nameOf).join(", ")}`,
      );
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
      await changeAndPrint(
        invocation,
        (cluster) => cluster.removeNode(nodeId),
        (nameOf) => `node ${nameOf(nodeId)} is removed`,
      );
    });
}

export function clusterTransferLeaderCommand(): AspenCommand {
  return new AspenCommand("transfer-leader")
    .summary("transfer leadership to another voter")
    .description("Transfers leadership to the given voter, or to the most up-to-date one, and prints the new leader.")
    .argument("[id]", "ID of the next leader", argParser(parseNodeId))
    .examples("aspen cluster transfer-leader", "aspen cluster transfer-leader 2")
    .run(async (invocation, nodeId: NodeId | undefined) => {
      const { leader, label } = await invocation.withClient(async (client) => {
        const { names, records } = await readLabels(client);
        const leaderId = await client.cluster.transferLeadership(nodeId);
        return { leader: String(leaderId), label: labelOf(leaderId, names, records) };
      });
      await invocation.print({
        json: { leader },
        table: () => `node ${label} is the leader`,
        raw: () => `${leader}\n`,
      });
    });
}
