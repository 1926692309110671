import type { ClusterController } from "@aspenjs/kv";
import type { Handlers } from "../../foundation/request-handlers.ts";

/** Passes the calls of clients to the controller of this node. */
export function clusterHandlers(controller: ClusterController): Handlers<"cluster"> {
  return {
    init: ({ members }, { deadlineMs }) => controller.init(members, { deadlineMs }),
    addLearner: ({ node, waitForCatchUp }, { deadlineMs }) =>
      controller.addLearner(node, { waitForCatchUp, deadlineMs }),
    promoteLearner: ({ nodeId, replace, force }, { deadlineMs }) =>
      controller.promoteLearner(nodeId, { ...(replace === undefined ? {} : { replace }), force, deadlineMs }),
    changeMembership: ({ voters, retainRemovedAsLearners }, { deadlineMs }) =>
      controller.changeMembership(voters, { retainRemovedAsLearners, deadlineMs }),
    removeNode: ({ nodeId }, { deadlineMs }) => controller.removeNode(nodeId, { deadlineMs }),
    transferLeadership: ({ nodeId }, { deadlineMs }) => controller.transferLeadership(nodeId, { deadlineMs }),
    currentState: () => controller.currentState(),
    getMetrics: () => controller.getMetrics(),
    triggerSnapshot: () => controller.triggerSnapshot(),
    getLeader: () => controller.getLeader(),
  };
}
