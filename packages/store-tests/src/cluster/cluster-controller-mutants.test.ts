/**
 * Tests the acceptance suite itself. Each mutant is a controller with one realistic fault, and the named case must fail
 * on it. The controller without a fault must pass all cases.
 */
import type { ClusterController } from "@aspenjs/kv";
import type { ClusterState, NodeRecord } from "@aspenjs/ports";
import { compareNodeIds } from "@aspenjs/ports/internal";
import { failingCases } from "@aspenjs/ports/testing";
import { describe, expect, test } from "vitest";
import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import { clusterControllerCases } from "./cluster-controller-cases.ts";
import type { ClusterControllerSubject } from "./cluster-controller-subject.ts";

type ControllerFault = (controller: ClusterController) => Partial<ClusterController>;

const node = (nodeId: number): NodeRecord => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [`/memory/${nodeId}`] });

/** A correct controller with some methods replaced by faulty ones. */
function mutantController(fault: ControllerFault): ClusterController {
  const correct = createMemoryClusterController();
  const changed = fault(correct);
  return new Proxy(correct, {
    get: (target, name) => {
      const source = name in changed ? changed : target;
      const method: unknown = Reflect.get(source, name);
      return typeof method === "function" ? (method.bind(source) as unknown) : method;
    },
  });
}

async function controllerSubject(fault: ControllerFault): Promise<ClusterControllerSubject> {
  let nextId = 100;
  const newNode = (): NodeRecord => node((nextId += 1));
  const controller = mutantController(fault);
  await controller.init([1, 2, 3].map(node));
  return {
    controller,
    newNode,
    newCluster: () => ({ controller: mutantController(fault), members: [newNode(), newNode()] }),
    pause: () => Promise.resolve(),
  };
}

async function withVoters(
  state: Promise<ClusterState>,
  change: Partial<ClusterState["membership"]>,
): Promise<ClusterState> {
  const present = await state;
  return { ...present, membership: { ...present.membership, ...change } };
}

const controllerMutants: readonly [fault: string, finder: RegExp, fault: ControllerFault][] = [
  [
    "accepts init more than once",
    /^init succeeds once/,
    (correct) => ({ init: (members) => correct.init(members).catch(() => correct.currentState()) }),
  ],
  [
    "adds a learner as a voter",
    /but not a voter/,
    (correct) => ({
      async addLearner(record, options) {
        await correct.addLearner(record, options);
        return await correct.promoteLearner(record.nodeId);
      },
    }),
  ],
  [
    "keeps the voter that a promotion should replace",
    /promotion can replace/,
    (correct) => ({ promoteLearner: (nodeId) => correct.promoteLearner(nodeId) }),
  ],
  [
    "remains in the joint membership",
    /^changeMembership replaces/,
    (correct) => ({
      changeMembership: (voters, options) =>
        withVoters(correct.changeMembership(voters, options), { outgoingVoters: [...voters].sort(compareNodeIds) }),
    }),
  ],
  [
    "does not retain removed voters as learners",
    /^changeMembership replaces/,
    (correct) => ({ changeMembership: (voters) => correct.changeMembership(voters) }),
  ],
  [
    "reports success for the promotion of a node that is not a member",
    /^promoting, removing or replacing/,
    (correct) => ({
      promoteLearner: (nodeId, options) => correct.promoteLearner(nodeId, options).catch(() => correct.currentState()),
    }),
  ],
  [
    "ignores unknown nodes in a new set of voters",
    /^changeMembership refuses/,
    (correct) => ({
      async changeMembership(voters, options) {
        const { membership } = await correct.currentState();
        const known = voters.filter((voter) => membership.nodes.some((record) => record.nodeId === voter));
        return await correct.changeMembership(known, options);
      },
    }),
  ],
  [
    "reports a transfer of leadership without making it",
    /in a later term/,
    () => ({ transferLeadership: async (nodeId) => nodeId ?? 1 }),
  ],
  [
    "reports a removed node as the leader",
    /when the leader is removed/,
    (correct) => {
      let first: Awaited<ReturnType<ClusterController["getLeader"]>>;
      return {
        async transferLeadership(nodeId) {
          const successor = await correct.transferLeadership(nodeId);
          first = await correct.getLeader();
          return successor;
        },
        getLeader: async () => first ?? (await correct.getLeader()),
      };
    },
  ],
  [
    "reports an applied index above the commit index",
    /^the metrics of a node/,
    (correct) => ({
      async getMetrics() {
        const metrics = await correct.getMetrics();
        return { ...metrics, appliedIndex: metrics.committedIndex + 1 };
      },
    }),
  ],
  [
    "reports a snapshot without taking it",
    /^triggerSnapshot/,
    (correct) => ({
      async triggerSnapshot() {
        const { term, appliedIndex } = await correct.getMetrics();
        return { term, index: appliedIndex };
      },
    }),
  ],
];

describe("clusterControllerCases", () => {
  test("pass on a controller without a fault", async () => {
    expect(await failingCases(clusterControllerCases, () => controllerSubject(() => ({})))).toEqual([]);
  });

  test.each(controllerMutants)("fail on a controller that %s", async (_fault, finder, fault) => {
    const failing = await failingCases(clusterControllerCases, () => controllerSubject(fault));
    expect(failing.map(({ name }) => name)).toContainEqual(expect.stringMatching(finder));
  });
});
