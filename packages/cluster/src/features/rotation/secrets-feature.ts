import type { Feature, Needs } from "../../foundation/feature.ts";
import type { AdmissionService } from "../../membership/admission/admission-service.ts";
import { SecretRotator } from "./secret-rotator.ts";

export function secretsFeature(
  node: Needs<"keyring" | "revoked" | "nodeId" | "raft" | "state" | "directory" | "peers"> &
    Needs<"clock" | "random" | "logger"> & { readonly admission: Pick<AdmissionService, "readmit"> },
) {
  const rotator = new SecretRotator({
    ...node,
    logger: node.logger.child({ part: "secrets" }),
    isLeading: () => node.raft.view.role === "leader",
    sendSecrets: (member, secrets) => node.peers.sendSecrets(member, secrets),
    onRetired: () => node.admission.readmit(),
  });
  return {
    name: "secret rotation",
    start: () => rotator.resume(),
    stop: () => rotator.stop(),
    leaderDuty: () => rotator.resume(),
    handlers: {
      async rotateSecret(request, { ticket }) {
        if (request.step === "begin") await node.revoked.beforeRotation();
        return rotator.serve(request, ticket.secretName);
      },
    },
    peerHandlers: { holdSecrets: async ({ secrets }) => ({ isHolding: await rotator.hold(secrets) }) },
  } satisfies Feature;
}
