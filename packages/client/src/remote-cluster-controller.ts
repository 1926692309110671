import type {
  AddLearnerOptions,
  CallOptions,
  ChangeMembershipOptions,
  ClusterController,
  PromoteLearnerOptions,
} from "@aspenjs/kv";
import type { ClusterState, LeaderInfo, LogId, NodeId, NodeMetrics, NodeRecord } from "@aspenjs/ports";
import { assertNodeRecord } from "@aspenjs/ports/internal";
import type { ClusterRequest } from "@aspenjs/protocol/internal";
import { assertNodeId, assertNodeIds, assertNodeRecords } from "./arguments/request-validation.ts";
import type { CallDriver } from "./sending/call-driver.ts";

/**
 * Reads are retried. Changes are retried only if the first try had no effect for certain: if the response to a change
 * is lost, the call fails, and `currentState` shows whether the change took effect.
 */
export class RemoteClusterController implements ClusterController {
  readonly #driver: CallDriver;

  constructor(driver: CallDriver) {
    this.#driver = driver;
  }

  async init(members: readonly NodeRecord[], options?: CallOptions): Promise<ClusterState> {
    assertNodeRecords(members);
    return this.#change({ kind: "init", members }, options);
  }

  async addLearner(node: NodeRecord, options?: AddLearnerOptions): Promise<ClusterState> {
    assertNodeRecord(node);
    return this.#change({ kind: "addLearner", node, waitForCatchUp: options?.waitForCatchUp ?? false }, options);
  }

  async promoteLearner(nodeId: NodeId, options?: PromoteLearnerOptions): Promise<ClusterState> {
    const { replace, force = false } = options ?? {};
    assertNodeIds(replace === undefined ? [nodeId] : [nodeId, replace]);
    return this.#change({ kind: "promoteLearner", nodeId, replace, force }, options);
  }

  async changeMembership(voters: readonly NodeId[], options?: ChangeMembershipOptions): Promise<ClusterState> {
    assertNodeIds(voters);
    const retainRemovedAsLearners = options?.retainRemovedAsLearners ?? false;
    return this.#change({ kind: "changeMembership", voters, retainRemovedAsLearners }, options);
  }

  async removeNode(nodeId: NodeId, options?: CallOptions): Promise<ClusterState> {
    assertNodeId(nodeId);
    return this.#change({ kind: "removeNode", nodeId }, options);
  }

  async transferLeadership(nodeId?: NodeId, options?: CallOptions): Promise<NodeId> {
    if (nodeId !== undefined) assertNodeId(nodeId);
    const leader = await this.#driver.call({ kind: "transferLeadership", nodeId }, options);
    this.#driver.learnLeader(leader);
    return leader;
  }

  async currentState(options?: CallOptions): Promise<ClusterState> {
    const state = await this.#driver.call({ kind: "currentState" }, options);
    this.#driver.learnState(state);
    return state;
  }

  async getMetrics(options?: CallOptions): Promise<NodeMetrics> {
    return this.#driver.call({ kind: "getMetrics" }, options);
  }

  async triggerSnapshot(options?: CallOptions): Promise<LogId> {
    return this.#driver.call({ kind: "triggerSnapshot" }, options);
  }

  async getLeader(options?: CallOptions): Promise<LeaderInfo | undefined> {
    const leader = await this.#driver.call({ kind: "getLeader" }, options);
    this.#driver.learnLeader(leader?.nodeId);
    return leader;
  }

  async #change(request: ClusterChange, options: CallOptions | undefined): Promise<ClusterState> {
    const state = await this.#driver.call(request, options);
    this.#driver.learnState(state);
    return state;
  }
}

/** The requests that are answered with the new state of the cluster. */
type ClusterChange = Extract<
  ClusterRequest,
  { readonly kind: "init" | "addLearner" | "promoteLearner" | "changeMembership" | "removeNode" }
>;
