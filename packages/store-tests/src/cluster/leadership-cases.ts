import { compareLogIds, isMember, memberIds } from "@aspenjs/ports";
import { compareNodeIds, NODE_ROLES } from "@aspenjs/ports/internal";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { deepEqual, equal, isDeepEqual, ok } from "@aspenjs/runtime/internal/assertions";
import { refusal } from "../refusal.ts";
import {
  eventually,
  retryWhileBusy,
  promote,
  remove,
  UNKNOWN_NODE,
  withNewLearner,
  type ClusterControllerSubject,
} from "./cluster-controller-subject.ts";

export const leadershipCases: readonly AcceptanceCase<ClusterControllerSubject>[] = [
  {
    name: "leadership is transferred to a named voter in a later term, and back",
    async run(subject) {
      const { controller } = subject;
      const first = await eventually(subject, "a leader", () => controller.getLeader());
      const before = await retryWhileBusy(subject, () => controller.currentState());
      await withNewLearner(subject, async ({ nodeId }) => {
        await promote(subject, nodeId);
        equal(await retryWhileBusy(subject, () => controller.transferLeadership(nodeId)), nodeId);
        await eventually(subject, "the new leader leads", async () => {
          const leader = await controller.getLeader();
          if (leader?.nodeId === nodeId) return true;
          // On a busy machine the new leader may have been silent for so long that another voter has taken over.
          if (leader !== undefined) await controller.transferLeadership(nodeId);
          return undefined;
        });
        const after = await retryWhileBusy(subject, () => controller.currentState());
        ok(after.term > before.term);
        equal(await retryWhileBusy(subject, () => controller.transferLeadership(first.nodeId)), first.nodeId);
      });
    },
  },
  {
    name: "leadership is transferred to some voter when none is named",
    async run(subject) {
      const { controller } = subject;
      await withNewLearner(subject, async ({ nodeId }) => {
        await promote(subject, nodeId);
        const successor = await retryWhileBusy(subject, () => controller.transferLeadership());
        const { membership } = await retryWhileBusy(subject, () => controller.currentState());
        ok(membership.voters.includes(successor));
      });
    },
  },
  {
    name: "leadership is not transferred to a learner or to a node that is not a member",
    async run(subject) {
      const { controller } = subject;
      await refusal(
        retryWhileBusy(subject, () => controller.transferLeadership(UNKNOWN_NODE)),
        "not_found",
      );
      await withNewLearner(subject, async ({ nodeId }) => {
        await refusal(
          retryWhileBusy(subject, () => controller.transferLeadership(nodeId)),
          "invalid_request",
        );
      });
    },
  },
  {
    name: "another voter becomes leader when the leader is removed",
    async run(subject) {
      const { controller } = subject;
      await withNewLearner(subject, async ({ nodeId }) => {
        await promote(subject, nodeId);
        await retryWhileBusy(subject, () => controller.transferLeadership(nodeId));
        const { membership } = await remove(subject, nodeId);
        equal(isMember(membership, nodeId), false);
        const leader = await eventually(subject, "another leader", async () => {
          const present = await controller.getLeader();
          return present?.nodeId === nodeId ? undefined : present;
        });
        ok(membership.voters.includes(leader.nodeId));
      });
    },
  },
  {
    name: "the metrics of a node are consistent",
    async run(subject) {
      const { controller } = subject;
      // A leader keeps a removed node as a peer until that node has learned of its removal.
      await eventually(subject, "the peers of a leader are the other members", async () => {
        const metrics = await controller.getMetrics();
        const { membership } = await controller.currentState();
        ok(NODE_ROLES.includes(metrics.role));
        ok(metrics.appliedIndex <= metrics.committedIndex && metrics.committedIndex <= metrics.lastLogId.index);
        ok(metrics.snapshotLogId.index <= metrics.appliedIndex);
        ok(compareLogIds(metrics.purgedLogId, metrics.lastLogId) <= 0);
        ok(metrics.lastLogId.term <= metrics.term);
        if (metrics.role !== "leader") {
          deepEqual([metrics.peers, metrics.quorumAckAgeMs], [[], undefined]);
          return true;
        }
        equal(metrics.leader, metrics.nodeId);
        const nodeIds = [...metrics.peers.map((peer) => peer.nodeId), metrics.nodeId];
        return isDeepEqual(nodeIds.sort(compareNodeIds), memberIds(membership)) ? true : undefined;
      });
    },
  },
  {
    name: "triggerSnapshot covers everything applied before the call, and the metrics show the snapshot",
    async run(subject) {
      const { controller } = subject;
      const before = await retryWhileBusy(subject, () => controller.getMetrics());
      const logId = await retryWhileBusy(subject, () => controller.triggerSnapshot());
      const after = await retryWhileBusy(subject, () => controller.getMetrics());
      if (before.nodeId !== after.nodeId) return;
      ok(logId.index >= before.appliedIndex && logId.index <= after.appliedIndex);
      ok(compareLogIds(after.snapshotLogId, logId) >= 0);
    },
  },
];
