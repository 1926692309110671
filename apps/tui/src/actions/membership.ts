/** The dialogs that change the members of the cluster, or transfer its leadership. */
import { resolve } from "node:path";
import {
  assertReplaceable,
  parseMember,
  parseNodeId,
  replaceNode,
  UsageError,
  type Member,
  type MemberStatus,
} from "@aspenjs/operator/internal";
import { readNodeFile, recordOf } from "@aspenjs/operator/internal/fs";
import type { ClusterState, NodeId, NodeRecord } from "@aspenjs/ports";
import { sleep, withoutToken } from "@aspenjs/runtime/internal";
import type { Host, Resources } from "../cluster/resources.ts";
import { limits } from "../limits.ts";
import { CLUSTER_UNKNOWN, labelOf, statusesOf, withState, type ClusterView } from "../state/cluster-view.ts";
import type { Dialog } from "../state/dialog.ts";
import { mainAddress } from "../view/short-text.ts";
import { reviewQuorum, type QuorumReview } from "./quorum.ts";

const NODE_HINT = "the path of its node.json, or ID=PEERID@ADDRESS";
const deadlineMs = limits.changeDeadlineMs;

/** Names a member by its id, its host and its address, because several nodes may share a host. */
function describe({ nodeId, addresses }: Pick<Member, "nodeId" | "addresses">, view: ClusterView): string {
  const label = labelOf(view, nodeId);
  const address = mainAddress(addresses);
  return address === undefined || label.includes(address) ? label : `${label} at ${address}`;
}

export function addLearnerDialog(): Dialog {
  return {
    title: "Add a learner",
    fields: [{ name: "node", label: "Node", hint: NODE_HINT }],
    review: async ({ node = "" }, { host }) => {
      const { nodeId, addresses } = await readNode(node, host);
      return {
        lines: [
          `Node ${nodeId} at ${addresses.map(withoutToken).join(" ")} becomes a learner: it receives all data and has no vote.`,
          "It must be running with the secret of this cluster.",
        ],
      };
    },
    act: async ({ node = "" }, { cluster, host, signal }) => {
      const record = await readNode(node, host);
      await cluster.client.cluster.addLearner(record, { deadlineMs, signal });
      return { kind: "done", text: `node ${record.nodeId} is a learner; promote it when it has caught up` };
    },
  };
}

export function promoteDialog(member: Member, view: ClusterView): Dialog {
  const { nodeId } = member;
  return {
    title: `Promote node ${labelOf(view, nodeId)}`,
    review: async (_values, resources) => {
      const { voters, quorumAfter } = await readVoters(nodeId, resources);
      const { text, isSafe } = quorumAfter([...voters.filter((voter) => voter !== nodeId), nodeId], nodeId);
      const lines = [
        `Node ${describe(member, view)} becomes a voter. The leader refuses if it has not caught up.`,
        text,
      ];
      return isSafe ? { lines } : { lines, proof: String(nodeId) };
    },
    act: async (_values, { cluster, signal }) => {
      await cluster.client.cluster.promoteLearner(nodeId, { deadlineMs, signal });
      return { kind: "done", text: `node ${labelOf(view, nodeId)} is a voter` };
    },
  };
}

export function removeDialog(member: Member, view: ClusterView): Dialog {
  const { nodeId } = member;
  const removal =
    `Node ${describe(member, view)} leaves the cluster. Its data stays on its disk, and it must not join again with it. ` +
    "Large values and changes of documents that only it has are lost to the cluster.";
  return {
    title: `Remove node ${labelOf(view, nodeId)}`,
    review: async (_values, resources) => {
      const { voters, quorumAfter } = await readVoters(nodeId, resources);
      if (!voters.includes(nodeId)) return { lines: [removal, "It has no vote: the quorum does not change."] };
      return {
        lines: [removal, quorumAfter(voters.filter((voter) => voter !== nodeId)).text],
        proof: String(nodeId),
      };
    },
    act: async (_values, { cluster, signal }) => {
      await cluster.client.cluster.removeNode(nodeId, { deadlineMs, signal });
      return { kind: "done", text: `node ${labelOf(view, nodeId)} is no longer a member` };
    },
  };
}

export function replaceDialog(member: Member, view: ClusterView): Dialog {
  const failed = member.nodeId;
  const readSuccessor = async (
    text: string,
    host: Host,
  ): Promise<{ nodeId: NodeId; record: NodeRecord | undefined }> => {
    const record = /^\d+$/.test(text.trim()) ? undefined : await readNode(text, host);
    const nodeId = record?.nodeId ?? parseNodeId(text.trim());
    if (nodeId === failed) throw new UsageError("a node cannot replace itself");
    return { nodeId, record };
  };
  return {
    title: `Replace node ${labelOf(view, failed)}`,
    fields: [{ name: "node", label: "New node", hint: `${NODE_HINT}, or the ID of a learner` }],
    review: async ({ node = "" }, resources) => {
      const { nodeId, record } = await readSuccessor(node, resources.host);
      const known = record ?? view.nodes.find((other) => other.member.nodeId === nodeId)?.member;
      const { voters, statuses, quorumAfter } = await readVoters(failed, resources);
      if (voters.some((voter) => statuses.every((status) => status.member.nodeId !== voter))) {
        throw new UsageError("not all voters have answered yet; press Enter again");
      }
      assertReplaceable(statuses, { failed, successor: nodeId }, true);
      return {
        lines: [
          `Node ${describe(known ?? { nodeId, addresses: [] }, view)} receives all data. When it has caught up, it takes the vote of node ${describe(member, view)}, which leaves.`,
          `Large values and changes of documents that only node ${failed} has are lost to the cluster.`,
          quorumAfter(
            voters.map((voter) => (voter === failed ? nodeId : voter)),
            nodeId,
          ).text,
        ],
        proof: String(failed),
      };
    },
    act: async ({ node = "" }, { cluster, host, signal, report }) => {
      const { nodeId: successor, record } = await readSuccessor(node, host);
      const { clock } = host;
      await replaceNode({
        host: { nowMs: () => clock.nowMs(), wait: (durationMs, ending) => sleep(clock, durationMs, ending) },
        cluster: cluster.client.cluster,
        replacement: { failed, successor },
        record,
        isSuccessorAlive: (state) => answers(successor, state),
        onStep: report,
        signal,
      });
      return { kind: "done", text: `node ${labelOf(view, successor)} has replaced node ${labelOf(view, failed)}` };

      async function answers(nodeId: NodeId, { membership }: ClusterState): Promise<boolean> {
        if (!membership.nodes.some((other) => other.nodeId === nodeId)) return false;
        const metrics = await cluster
          .clientOf(nodeId)
          .cluster.getMetrics({ deadlineMs: limits.pollDeadlineMs, signal });
        return metrics.nodeId === nodeId;
      }
    },
  };
}

export function transferDialog(member: Member, view: ClusterView): Dialog {
  const { nodeId } = member;
  return {
    title: `Transfer leadership to node ${labelOf(view, nodeId)}`,
    review: () => ({
      lines: [`Node ${describe(member, view)} becomes the leader. Writes wait for a moment until it has taken over.`],
    }),
    act: async (_values, { cluster, signal }) => {
      const leader = await cluster.client.cluster.transferLeadership(nodeId, { deadlineMs, signal });
      return { kind: "done", text: `node ${labelOf(view, leader)} leads` };
    },
  };
}

export function snapshotDialog(member: Member, view: ClusterView): Dialog {
  const { nodeId } = member;
  return {
    title: `Take a snapshot on node ${labelOf(view, nodeId)}`,
    review: () => ({
      lines: [
        `Node ${describe(member, view)} writes a copy of its state to its disk. It needs as much space as the state has.`,
      ],
    }),
    act: async (_values, { cluster, signal }) => {
      const { index } = await cluster.clientOf(nodeId).cluster.triggerSnapshot({ deadlineMs, signal });
      return { kind: "done", text: `node ${labelOf(view, nodeId)} has a snapshot up to index ${index}` };
    },
  };
}

export function initDialog(): Dialog {
  return {
    title: "Create a cluster",
    fields: [
      {
        name: "nodes",
        label: "Nodes",
        hint: "separated by spaces, each the path of its node.json or ID=PEERID@ADDRESS",
      },
    ],
    review: async ({ nodes = "" }, { host }) => {
      const records = await readNodes(nodes, host);
      const names = records.map((record) => describe(record, CLUSTER_UNKNOWN)).join(", ");
      return {
        lines: [
          `${records.length === 1 ? `Node ${names} becomes` : `Nodes ${names} become`} a new cluster, and all of them vote.`,
          "They must be running with the same secret. This works once for each node.",
        ],
      };
    },
    act: async ({ nodes = "" }, { cluster, host, signal }) => {
      const state = await cluster.client.cluster.init(await readNodes(nodes, host), { deadlineMs, signal });
      return { kind: "done", text: `the cluster ${state.clusterId} exists` };
    },
  };
}

interface Voters {
  readonly voters: readonly NodeId[];
  readonly statuses: readonly MemberStatus[];
  readonly quorumAfter: (voters: readonly NodeId[], joining?: NodeId) => QuorumReview;
}

/**
 * Reads the current voters from the cluster, because the screen may be older than the last membership change. The
 * voters decide whether a change risks the quorum, in which case the user must type the node's ID to confirm (UD2).
 * @throws UsageError if the node to change is no longer a member
 */
async function readVoters(changed: NodeId, { cluster, host, currentView, signal }: Resources): Promise<Voters> {
  const state = await cluster.client.cluster.currentState({ deadlineMs, signal });
  if (!state.membership.nodes.some(({ nodeId }) => nodeId === changed)) {
    throw new UsageError(`node ${changed} is no longer a member`);
  }
  const nowMs = host.clock.nowMs();
  const current = withState(currentView(), state);
  return {
    voters: state.membership.voters,
    statuses: statusesOf(current, nowMs),
    quorumAfter: (voters, joining) => reviewQuorum(current, voters, joining, nowMs),
  };
}

async function readNodes(text: string, host: Host): Promise<readonly NodeRecord[]> {
  const words = text.split(/\s+/).filter((word) => word !== "");
  if (words.length === 0) throw new UsageError("name at least one node");
  return Promise.all(words.map((word) => readNode(word, host)));
}

async function readNode(text: string, { workingDirectory }: Host): Promise<NodeRecord> {
  const given = text.trim();
  if (given === "") throw new UsageError(`name the node: ${NODE_HINT}`);
  if (/^\d+=/.test(given)) return parseMember(given);
  return recordOf(await readNodeFile(resolve(workingDirectory, given)));
}
