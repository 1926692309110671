import { FoundingAgreement } from "../bootstrap/founding-agreement.ts";
import type { Needs } from "../node/feature.ts";
import { serviceOf } from "../service.ts";
import { clusterHandlers } from "./cluster-handlers.ts";
import { LearnerPromoter } from "./learner-promoter.ts";
import { LocalController, type LocalControllerDeps } from "./local-controller.ts";

type MembershipNeeds = Needs<"identity" | "identityStore" | "knownPeers"> &
  Needs<"raft" | "transport" | "directory" | "peers" | "config" | "clock" | "logger">;

export function membershipFeature(node: MembershipNeeds, uses: Pick<LocalControllerDeps, "writeLevel">) {
  const { raft, config, clock, logger } = node;
  const founding = new FoundingAgreement(node.identityStore, () => node.knownPeers?.otherCluster);
  const controller = new LocalController({ ...node, ...uses, founding });
  const learners = () => (raft.view.role === "leader" ? raft.view.membership.membership.learners : []);
  const promoter = config.isPromotingLearners
    ? new LearnerPromoter({ controller, clock, logger, learners })
    : undefined;
  return { ...serviceOf("learner promotion", promoter), handlers: clusterHandlers(controller), controller, founding };
}
