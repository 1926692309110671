import { FETCHES_CONTENT } from "../../core/network/features.ts";
import type { Feature, Needs } from "../../foundation/feature.ts";
import { BootstrapAgreement } from "../bootstrap/bootstrap-agreement.ts";
import type { PeerRecords } from "../peers/peer-records.ts";
import { clusterHandlers } from "./cluster-handlers.ts";
import { LearnerPromoter } from "./learner-promoter.ts";
import { LocalController, type LocalControllerDeps } from "./local-controller.ts";
import { MemberContent, type MemberContentDeps } from "./member-content.ts";

type MembershipNeeds = Needs<
  "identity" | "identityStore" | "nodeId" | "state" | "nextApply" | "foundingId" | "software"
> &
  PeerRecords &
  Needs<"raft" | "transport" | "directory" | "peers" | "config" | "clock" | "logger">;

export function membershipFeature(
  node: MembershipNeeds,
  uses: Pick<LocalControllerDeps, "writeLevel"> & Pick<MemberContentDeps, "registry" | "largeValues" | "documents">,
) {
  const { raft, config, clock, logger } = node;
  const agreement = new BootstrapAgreement(node.identityStore, () => node.knownPeers?.otherCluster);
  const content = new MemberContent({ ...node, ...uses });
  const controller = new LocalController({ ...node, ...uses, agreement, content });
  // Learners on the roster are left out, because they are managed instances, to which `VoterKeeper` gives votes.
  const learners = () =>
    raft.view.role === "leader" ? node.directory.membership.learners.filter((nodeId) => !node.roster.has(nodeId)) : [];
  const promoter = config.isPromotingLearners
    ? new LearnerPromoter({ controller, clock, logger, learners })
    : undefined;
  const feature = {
    name: "membership",
    start: () => promoter?.start(),
    stop: () => {
      promoter?.stop();
      content.stop();
    },
    handlers: clusterHandlers(controller),
    peerHandlers: { fetchContent: ({ voters }, { signal }) => content.fetch({ voters, signal }) },
    offers: [FETCHES_CONTENT],
  } satisfies Feature;
  return { ...feature, controller, agreement, content };
}
