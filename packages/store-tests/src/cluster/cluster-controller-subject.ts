import type { ClusterController, PromoteLearnerOptions } from "@aspenjs/kv";
import { isMember, type ClusterState, type Membership, type NodeId, type NodeRecord } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { ok } from "@aspenjs/runtime/internal/assertions";

/** A running cluster that was never initialized, with the nodes that can be its first members. */
export interface NewCluster {
  readonly controller: ClusterController;
  /** The nodes that can be the first members. There must be at least two. */
  readonly members: readonly NodeRecord[];
}

/**
 * The cluster that the acceptance cases test. No other client may change the cluster while a case runs. Every case
 * restores the membership.
 */
export interface ClusterControllerSubject {
  /** The controller of an initialized cluster with a quorum and room for two more members. */
  readonly controller: ClusterController;
  /** Returns a new node at each call: running, reachable, and not a member of any cluster. */
  newNode(): NodeRecord | Promise<NodeRecord>;
  newCluster(): NewCluster | Promise<NewCluster>;
  /** Lets real or simulated time pass. */
  pause(delayMs: number): Promise<void>;
}

const TRIES_MAX = 200;
const PAUSE_MS = 50;

/** A node id that no cluster under test uses. */
export const UNKNOWN_NODE = 999_999_999;

/** Makes a call, and repeats it while the cluster is busy, for example with an election. */
export async function retryWhileBusy<Result>(
  subject: Pick<ClusterControllerSubject, "pause">,
  call: () => Promise<Result>,
): Promise<Result> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await call();
    } catch (error) {
      if (tries === TRIES_MAX || !isBusy(error)) throw error;
      await subject.pause(PAUSE_MS);
    }
  }
}

/** Whether the error is temporary: an election or another change is in progress, or a node lags. */
function isBusy(error: unknown): boolean {
  if (!(error instanceof AspenError)) return false;
  return (
    ["not_leader", "unavailable", "timeout"].includes(error.code) || (error.code === "conflict" && error.retryable)
  );
}

/** Promotes a learner, with retries. */
export function promote(
  subject: ClusterControllerSubject,
  nodeId: NodeId,
  options?: PromoteLearnerOptions,
): Promise<ClusterState> {
  const promotion = () => subject.controller.promoteLearner(nodeId, options);
  return changed(subject, promotion, ({ voters }) => voters.includes(nodeId));
}

/** Removes a member, with retries. */
export function remove(subject: ClusterControllerSubject, nodeId: NodeId): Promise<ClusterState> {
  const removal = () => subject.controller.removeNode(nodeId);
  return changed(subject, removal, (membership) => !isMember(membership, nodeId));
}

/**
 * Makes a membership change, with retries. If the leader fails during a call, its outcome is unknown, and the retry is
 * refused if the change was already made. The cluster's state then shows whether the first call succeeded.
 */
async function changed(
  subject: ClusterControllerSubject,
  change: () => Promise<ClusterState>,
  isMade: (membership: Membership) => boolean,
): Promise<ClusterState> {
  let isInDoubt = false;
  return retryWhileBusy(subject, async () => {
    try {
      return await change();
    } catch (error) {
      if (isInDoubt) {
        const state = await retryWhileBusy(subject, () => subject.controller.currentState());
        if (state.membership.outgoingVoters.length === 0 && isMade(state.membership)) return state;
      }
      isInDoubt ||= error instanceof AspenError && error.details["outcome"] !== "not_applied";
      throw error;
    }
  });
}

/** Calls `poll` until it returns a result. The test fails after `TRIES_MAX` calls. */
export async function eventually<Result>(
  subject: Pick<ClusterControllerSubject, "pause">,
  what: string,
  poll: () => Promise<Result | undefined>,
): Promise<Result> {
  for (let tries = 1; tries <= TRIES_MAX; tries += 1) {
    const result = await retryWhileBusy(subject, poll);
    if (result !== undefined) return result;
    await subject.pause(PAUSE_MS);
  }
  ok(false, `timed out waiting for ${what}`);
}

/** Runs the body with a new learner, and removes that node afterwards unless the body did. */
export async function withNewLearner(
  subject: ClusterControllerSubject,
  body: (node: NodeRecord) => Promise<void>,
): Promise<void> {
  const { controller } = subject;
  const node = await subject.newNode();
  await retryWhileBusy(subject, () => controller.addLearner(node, { waitForCatchUp: true }));
  try {
    await body(node);
  } finally {
    const { membership } = await retryWhileBusy(subject, () => controller.currentState());
    if (membership.nodes.some((record) => record.nodeId === node.nodeId)) {
      await remove(subject, node.nodeId);
    }
  }
}
