import type { ClusterController } from "@aspenjs/kv";
import type { Membership, NodeId } from "@aspenjs/ports";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";

/** All kinds of calls that the operator makes. A search over many seeds should make each of them. */
export const OPERATIONS = [
  "init",
  "takeSnapshot",
  "transferLeadership",
  "addLearner",
  "promote",
  "replace",
  "remove",
  "changeMembership",
] as const;

export type OperationName = (typeof OPERATIONS)[number];

/** Calls that are made in turn. The task ends with the first call that fails. */
export interface OperatorTask {
  readonly text: string;
  readonly steps: readonly TaskStep[];
}

export interface TaskStep {
  readonly name: OperationName;
  readonly call: (cluster: ClusterController) => Promise<unknown>;
}

const VOTERS_MIN = 3;
const SPARE_NODES_MAX = 3;
const CALL_DEADLINE_MS = 8_000;

/** Draws membership changes. A damaged voter is always replaced first. */
export class MembershipTasks {
  readonly #world: World;
  readonly #nodeCount: number;

  constructor(world: World, nodeCount: number) {
    this.#world = world;
    this.#nodeCount = nodeCount;
  }

  draw(membership: Membership, random: SeededRandom): OperatorTask | undefined {
    const damaged = membership.nodes.find(({ nodeId }) => this.#world.node(nodeId).isDamaged)?.nodeId;
    if (damaged !== undefined) {
      return membership.voters.includes(damaged) ? this.#replaceVoter(damaged, membership, random) : remove(damaged);
    }
    const draws = [() => this.#changeVoters(membership, random), () => this.#addLearner(random)];
    if (removable(membership).length > 0) draws.push(() => remove(random.pick(removable(membership))));
    if (this.#hasCandidate(membership)) {
      draws.push(() => this.#addVoter(membership, random));
      draws.push(() => this.#replaceVoter(random.pick(membership.voters), membership, random));
    }
    return random.pick(draws)();
  }

  #addLearner(random: SeededRandom): OperatorTask | undefined {
    const node = this.#spareNode();
    if (node === undefined) return undefined;
    return { text: `add node ${node.nodeId} as a learner`, steps: [addLearner(node, random)] };
  }

  #addVoter(membership: Membership, random: SeededRandom): OperatorTask | undefined {
    const candidate = this.#candidate(membership, undefined, random);
    if (candidate === undefined) return undefined;
    const { nodeId } = candidate;
    const promote: TaskStep = {
      name: "promote",
      call: (cluster) => cluster.promoteLearner(nodeId, { deadlineMs: CALL_DEADLINE_MS }),
    };
    return { text: `make node ${nodeId} a voter`, steps: [...candidate.steps, promote] };
  }

  #replaceVoter(replaced: NodeId, membership: Membership, random: SeededRandom): OperatorTask | undefined {
    const candidate = this.#candidate(membership, replaced, random);
    if (candidate === undefined) return undefined;
    const { nodeId } = candidate;
    const replace: TaskStep = {
      name: "replace",
      call: (cluster) => cluster.promoteLearner(nodeId, { replace: replaced, deadlineMs: CALL_DEADLINE_MS }),
    };
    return { text: `replace node ${replaced} by node ${nodeId}`, steps: [...candidate.steps, replace] };
  }

  /** Draws a task that makes a random set of the members the voters, by joint consensus. */
  #changeVoters({ nodes }: Membership, random: SeededRandom): OperatorTask | undefined {
    const members = nodes.map(({ nodeId }) => nodeId);
    if (members.length < VOTERS_MIN) return undefined;
    const voters = random.shuffled(members).slice(0, random.between(VOTERS_MIN, members.length));
    const retainRemovedAsLearners = random.below(2) === 0;
    const change: TaskStep = {
      name: "changeMembership",
      call: (cluster) => cluster.changeMembership(voters, { retainRemovedAsLearners, deadlineMs: CALL_DEADLINE_MS }),
    };
    return { text: `change the voters to ${voters.join(", ")}`, steps: [change] };
  }

  /** Picks a node that can become a voter, with the steps that it needs first: a non-member must join as a learner. */
  #candidate(
    { learners }: Membership,
    replaced: NodeId | undefined,
    random: SeededRandom,
  ): { readonly nodeId: NodeId; readonly steps: readonly TaskStep[] } | undefined {
    const ready = learners.filter((nodeId) => nodeId !== replaced && !this.#world.node(nodeId).isDamaged);
    if (ready.length > 0) return { nodeId: random.pick(ready), steps: [] };
    const node = this.#spareNode();
    return node === undefined ? undefined : { nodeId: node.nodeId, steps: [addLearner(node, random)] };
  }

  #hasCandidate({ learners }: Membership): boolean {
    return learners.length > 0 || this.#idleNode() !== undefined || this.#mayAddNode();
  }

  /** Returns a node that is not a member. If there is none, it starts a new one, unless the run has too many. */
  #spareNode(): SimulatedNode | undefined {
    const idle = this.#idleNode();
    if (idle !== undefined || !this.#mayAddNode()) return idle;
    const node = this.#world.addNode(this.#world.nodes.size + 1);
    node.start();
    return node;
  }

  #idleNode(): SimulatedNode | undefined {
    return [...this.#world.nodes.values()].find((node) => !node.isDamaged && !this.#world.isMember(node.nodeId));
  }

  #mayAddNode(): boolean {
    const usable = [...this.#world.nodes.values()].filter(({ isDamaged }) => !isDamaged).length;
    return usable < this.#nodeCount + SPARE_NODES_MAX;
  }
}

function addLearner({ record }: SimulatedNode, random: SeededRandom): TaskStep {
  const waitForCatchUp = random.below(2) === 0;
  return {
    name: "addLearner",
    call: (cluster) => cluster.addLearner(record, { waitForCatchUp, deadlineMs: CALL_DEADLINE_MS }),
  };
}

function remove(nodeId: NodeId): OperatorTask {
  const step: TaskStep = {
    name: "remove",
    call: (cluster) => cluster.removeNode(nodeId, { deadlineMs: CALL_DEADLINE_MS }),
  };
  return { text: `remove node ${nodeId}`, steps: [step] };
}

function removable({ voters, learners }: Membership): readonly NodeId[] {
  return voters.length > VOTERS_MIN ? [...voters, ...learners] : learners;
}
